import 'types.dart';

/// A refusal by the cluster, or a failure of the library.
///
/// Besides the cluster's codes there are `offline`, `certificate`, `store`, `closed` and
/// `logged_out`.
final class RookeryException implements Exception {
  /// Creates a failure that a retry does not repair, unless [retry] says so.
  RookeryException(String code, String message, {String retry = 'no', String? field})
      : json = {
          'code': code,
          'message': message,
          'retry': retry,
          if (field != null) 'field': field
        };

  /// Creates the failure for a request without an answer, whose outcome is unknown.
  RookeryException.offline(String message) : this('offline', message, retry: 'same');

  /// Wraps an error of the protocol.
  RookeryException.fromJson(this.json);

  /// All fields of the error.
  final Json json;

  /// What went wrong, such as `not_allowed`. A newer cluster may have further codes.
  String get code => json.string('code') ?? 'internal';

  /// A description for developers.
  String get message => json.string('message') ?? '';

  /// The cluster's advice: `no`, `same`, `elsewhere` or `reconnect`.
  String get retry => json.string('retry') ?? 'no';

  /// The field of the request that was refused.
  String? get field => json.string('field');

  /// The text for the user, if the app's check has refused a message.
  String? get reason => json.string('reason');

  /// How long to wait before a retry.
  Duration get after => Duration(milliseconds: json.integer('after_ms'));

  /// Whether the same request may succeed later.
  bool get isTemporary => retry != 'no';

  /// Whether the log-in needs the code of a second factor.
  bool get needsOtp => code == 'wrong_credentials' && field == 'otp';

  @override
  String toString() => 'RookeryException($code): $message';
}
