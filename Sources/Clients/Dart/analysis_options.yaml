formatter:
  page_width: 100

analyzer:
  language:
    strict-casts: true
    strict-inference: true
    strict-raw-types: true

linter:
  rules:
    - always_declare_return_types
    - annotate_overrides
    - avoid_dynamic_calls
    - camel_case_types
    - directives_ordering
    - discarded_futures
    - empty_catches
    - non_constant_identifier_names
    - only_throw_errors
    - prefer_final_fields
    - prefer_final_locals
    - public_member_api_docs
    - type_annotate_public_apis
    - unawaited_futures
