import 'dart:io';

import '../store.dart';

/// A [Store] with one file for each key. Give each cluster its own folder.
final class FolderStore implements Store {
  /// Uses the folder at [path], and creates it at the first write.
  const FolderStore(this.path);

  static const _draft = '.new';

  /// The path of the folder.
  final String path;

  @override
  Future<List<String>> keys() async {
    final folder = Directory(path);
    if (!await folder.exists()) return [];
    // A crash can leave a draft. It is listed under its key, so that `remove` reaches its text.
    return {
      await for (final file in folder.list())
        if (file is File) file.uri.pathSegments.last.replaceFirst(_draft, ''),
    }.toList();
  }

  @override
  Future<String?> read(String key) async {
    try {
      return await File('$path/$key').readAsString();
    } on PathNotFoundException {
      return null;
    }
  }

  @override
  Future<void> write(String key, String value) async {
    await Directory(path).create(recursive: true);
    final draft = await File('$path/$key$_draft').writeAsString(value, flush: true);
    await draft.rename('$path/$key');
  }

  @override
  Future<void> remove(String key) async {
    for (final file in [File('$path/$key$_draft'), File('$path/$key')]) {
      if (await file.exists()) await file.delete();
    }
  }
}
