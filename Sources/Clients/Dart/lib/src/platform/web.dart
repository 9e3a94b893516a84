import '../transport.dart';

/// Browsers have no `dart:io`, so an app must bring its own transport there.
Transport defaultTransport() => throw UnsupportedError('without dart:io, set Options.transport');
