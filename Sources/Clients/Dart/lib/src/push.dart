import 'context.dart';
import 'types.dart';

/// Turns push notifications for this device on and off.
final class Push {
  /// Apps use `Rookery.push`.
  Push(this._context);

  final Context _context;

  String get _path => '/v1/devices/${_context.account.device}/push';

  /// Registers the [token] of a [provider], such as `fcm` or `apns`. Call it at each start.
  ///
  /// [options] has further fields of the call, such as `environment`.
  Future<void> register(String provider, String token, {Json options = const {}}) =>
      _context.call('PUT', _path, {...options, 'provider': provider, 'token': token});

  /// Removes the token.
  Future<void> unregister() => _context.call('DELETE', _path);
}
