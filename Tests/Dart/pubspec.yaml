name: rookery_client_tests
publish_to: none

environment:
  sdk: ^3.5.0

dependencies:
  rookery_client:
    path: ../../Sources/Clients/Dart
