import 'dart:math';
import 'dart:typed_data';

import 'context.dart';
import 'exception.dart';
import 'nodes.dart';
import 'transport.dart';
import 'types.dart';

/// Uploads and downloads files in chunks. A whole file is in memory meanwhile.
final class Attachments {
  /// Apps use `Rookery.attachments`.
  Attachments(this._context);

  /// A line of 5 kB a second carries a chunk within [_timeout].
  static const _chunkBytes = 256 * 1024;
  static const _timeout = Duration(seconds: 60);
  static const _failuresMaximum = 5;
  static const _partialContent = 206;

  final Context _context;

  /// Returns the id of a new attachment. `Rookery.send` does this by itself for its files.
  ///
  /// [onProgress] gets 0 when the cluster has created the attachment, and then the bytes it has.
  Future<String> upload(Upload file, {void Function(int bytes)? onProgress}) async {
    final Upload(:bytes, :name, :type) = file;
    final description = {'name': name, 'type': type, 'size': bytes.length};
    final id =
        (await _context.call('POST', '/v1/attachments', description))['attachment'] as String;
    onProgress?.call(0);
    for (var offset = 0; offset < bytes.length;) {
      final chunk = Uint8List.sublistView(bytes, offset, min(offset + _chunkBytes, bytes.length));
      final answer = await _request('PUT', '$id?offset=$offset', body: chunk);
      final next = Nodes.decode(answer.body).integer('offset');
      if (next == offset) throw RookeryException.offline('the upload makes no progress');
      onProgress?.call(next);
      offset = next;
    }
    return id;
  }

  /// Returns the bytes of the attachment with this [id].
  Future<Uint8List> download(String id, {void Function(int bytes)? onProgress}) async {
    final bytes = BytesBuilder(copy: false);
    while (true) {
      // Chunks overlap by a byte, so that no range begins beyond the end of the file.
      final start = max(bytes.length - 1, 0);
      final range = 'bytes=$start-${start + _chunkBytes - 1}';
      final (:status, body: chunk) = await _request('GET', Uri.encodeComponent(id), range: range);
      // A proxy that ignores the range returns the whole file.
      if (status != _partialContent) {
        onProgress?.call(chunk.length);
        return chunk;
      }
      bytes.add(Uint8List.sublistView(chunk, min(bytes.length - start, chunk.length)));
      onProgress?.call(bytes.length);
      if (chunk.length < _chunkBytes) return bytes.takeBytes();
    }
  }

  Future<TransportAnswer> _request(String method, String rest,
      {Uint8List? body, String? range}) async {
    for (var failures = 1;; failures++) {
      _context.expectRunning();
      try {
        return await _context.account.authorized((token) {
          final headers = {'Authorization': 'Bearer $token', if (range != null) 'Range': range};
          final path = '/v1/attachments/$rest';
          return _context.nodes.request(method, path, headers, body: body, timeout: _timeout);
        });
      } on RookeryException catch (error) {
        if (error.code != 'offline' || failures == _failuresMaximum) rethrow;
        await Future<void>.delayed(_context.clock.backoff(failures));
      }
    }
  }
}
