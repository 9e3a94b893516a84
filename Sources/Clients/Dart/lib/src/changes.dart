// How edits, deletions, reactions and expiry change a message. Nothing is changed in place.
import 'types.dart';

const _reactionUsersMaximum = 10;
const _lastingFields = [
  'chat', 'seq', 'ord', 'time', 'written', 'from', 'kind', 'client_id', 'target', 'digest', //
  'thread', 'replies', 'expired', 'as_of',
];

/// Whether [entry] only refers to a message, and is not shown itself.
bool isChange(Json entry) => const {'edit', 'delete', 'react', 'pin'}.contains(entry['kind']);

/// What is left of a deleted entry.
Json withoutContent(Json entry) => {...entry.only(_lastingFields), 'deleted': true};

/// Returns [entry] itself, unless it has expired by [now].
Json unlessExpired(Json entry, int now) {
  final expires = entry.integer('expires');
  return expires == 0 || expires > now ? entry : withoutContent({...entry, 'expired': true});
}

/// Returns [message] after [change], as [user] sees it.
Json messageAfter(Json change, Json message, String user) {
  if (message.flag('deleted')) return message;
  // An edit without content belongs to a message that was deleted later.
  if (change['kind'] == 'delete' || change.flag('deleted')) {
    return withoutContent({
      ...message,
      ...change.only(['expired'])
    });
  }
  return switch (change['kind']) {
    'edit' => {
        ...message,
        ...change.only(['text', 'data', 'mentions', 'mention_all', 'attachments']),
        'edited': change['seq'],
        'changed': change['changed'],
      }.compact,
    'react' => {...message, 'reactions': _reactionsAfter(change, message.list('reactions'), user)},
    _ => message,
  };
}

/// The cluster adds no entry for a reaction that changes nothing, so each one counts.
List<Json> _reactionsAfter(Json change, List<Json> reactions, String user) {
  String plain(Json one) => Reaction(one).emoji.replaceAll(RegExp('[\ufe0e\ufe0f]'), '');
  final index = reactions.indexWhere((reaction) => plain(reaction) == plain(change));
  final known = Reaction(index < 0 ? change.only(['emoji']) : reactions[index]);
  final from = Entry(change).from;
  final users = [...known.users.where((other) => other != from)];
  if (change.flag('on')) users.insert(from == user ? 0 : users.length, from);
  final next = {
    ...known.json,
    'count': known.count + (change.flag('on') ? 1 : -1),
    'users': [...users.take(_reactionUsersMaximum)],
  };
  final all = index < 0 ? [...reactions, next] : ([...reactions]..[index] = next);
  return [...all.where((reaction) => reaction.integer('count') > 0)];
}
