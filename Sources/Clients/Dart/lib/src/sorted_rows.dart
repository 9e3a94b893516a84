import 'types.dart';

/// The rows of the chat list, by id and in their order.
///
/// A message moves one row, which must not cost the sorting of thousands.
final class SortedRows {
  /// Beyond so many changes, sorting anew is cheaper than moving each row.
  static const _movesMaximum = 32;

  final _byChat = <String, Json>{};
  List<Json>? _order;
  int _moves = 0;

  /// The rows in any order.
  Iterable<Json> get values => _byChat.values;

  /// The pinned rows first, then the most recent.
  List<ChatRow> get sorted {
    _moves = 0;
    return List.unmodifiable(_order ??= values.toList()..sort(_compare));
  }

  /// The row of a chat.
  Json? operator [](String chat) => _byChat[chat];

  /// Adds or replaces a row.
  void operator []=(String chat, Json row) {
    remove(chat);
    _byChat[chat] = row;
    if (_order case final order?) order.insert(_place(order, row), row);
  }

  /// Removes the row of a chat, if there is one.
  void remove(String chat) {
    if (++_moves > _movesMaximum) _order = null;
    final (row, order) = (_byChat.remove(chat), _order);
    if (row != null && order != null) order.removeAt(_place(order, row));
  }

  /// Removes all rows.
  void clear() {
    _byChat.clear();
    _order = null;
  }

  static int _place(List<Json> order, Json row) {
    var (low, high) = (0, order.length);
    while (low < high) {
      final middle = (low + high) ~/ 2;
      _compare(order[middle], row) < 0 ? low = middle + 1 : high = middle;
    }
    return low;
  }

  static int _compare(Json left, Json right) {
    if (left.flag('pinned') != right.flag('pinned')) return left.flag('pinned') ? -1 : 1;
    final order = right.integer('active').compareTo(left.integer('active'));
    return order != 0 ? order : ChatRow(left).chat.compareTo(ChatRow(right).chat);
  }
}
