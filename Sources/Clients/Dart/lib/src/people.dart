import 'context.dart';
import 'live.dart';
import 'types.dart';

/// The profiles that the client knows, by the users' ids.
///
/// It fetches those of the users in rows and timelines by itself. A profile can be withheld.
final class People implements Live<Map<String, Profile>> {
  /// Apps use `Rookery.people`.
  People(this._context, this._profiles);

  final Context _context;
  final Profiles _profiles;

  @override
  Map<String, Profile> get value => _profiles.all.value;

  @override
  Stream<Map<String, Profile>> get changes => _profiles.all.changes;

  /// The profile of [user]. One that is missing is fetched, and [changes] announces it.
  Profile? operator [](String user) => _profiles.want(user);

  /// Finds a user by the exact name.
  Future<Profile?> find(String name) async {
    final answer = await _context.call('GET', '/v1/users?name=${Uri.encodeComponent(name)}');
    _profiles.add(answer.list('users'));
    return answer.list<Profile>('users').firstOrNull;
  }
}

/// Collects the profiles that answers bring, and fetches missing ones.
final class Profiles {
  /// Creates an empty collection.
  Profiles(this._context) {
    _saver = Saver(_context, 'people', () => _known);
    _context.connection.began.listen((_) {
      // No frame tells of a new name, so each session asks again for those that are used.
      _asked.clear();
      _job.schedule();
    });
    // A user's profile is withheld until she accepts a chat, and no frame says when she has.
    _context.connection.frames.listen((frame) {
      if (frame['from'] ?? frame['user'] case final String user when !_known.containsKey(user)) {
        if (frame['op'] == 'entry' || frame['read'] != null) {
          if (_asked.remove(user)) want(user);
        }
      }
    });
  }

  static const _knownMaximum = 20000;
  static const _requestMaximum = 100;

  final Context _context;
  final _known = <String, Json>{};
  final _asked = <String>{}, _wanted = <String>{};
  late final Saver _saver;
  late final _job = Job(_context, _fetch, delay: const Duration(milliseconds: 50));

  /// All profiles.
  late final all = _context.live<Map<String, Profile>>(() => Map.unmodifiable(_known));

  /// Reads the store.
  Future<void> restore() async =>
      _known.addAll((await _context.store.read('people'))?.cast() ?? const {});

  /// Returns what is known of [user], and fetches it once in a session.
  Profile? want(String user) {
    if (!_asked.contains(user) && _wanted.add(user)) _job.schedule();
    return _known[user] as Profile?;
  }

  /// Takes the profiles of an answer.
  void add(List<Profile> profiles) {
    if (profiles.isEmpty) return;
    for (final profile in profiles) {
      _known.remove(profile.user);
      _known[profile.user] = profile.json;
      _asked.add(profile.user);
      _wanted.remove(profile.user);
    }
    while (_known.length > _knownMaximum) {
      _asked.remove(_known.keys.first);
      _known.remove(_known.keys.first);
    }
    _changed();
  }

  /// Forgets all profiles, because their ids may now mean other users.
  void clear() {
    _known.clear();
    _asked.clear();
    _changed();
  }

  void _changed() {
    all.invalidate();
    _saver.schedule();
  }

  Future<void> _fetch() async {
    // One id that is no number would fail the request for all.
    _wanted.retainWhere(RegExp(r'^[1-9]\d{0,18}$').hasMatch);
    while (_wanted.isNotEmpty) {
      final users = [..._wanted.take(_requestMaximum)];
      add((await _context.callOnce('GET', '/v1/users?ids=${users.join(',')}')).list('users'));
      _wanted.removeAll(users);
      _asked.addAll(users);
    }
  }
}
