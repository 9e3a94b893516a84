/// Keeps a large optional value on the heap, so that a copy of its owner costs one reference count.
@propertyWrapper
public enum Indirect<Value: Hashable & Sendable>: Hashable, Sendable {
    case absent
    indirect case present(Value)

    @inlinable
    public init(wrappedValue: consuming Value?) {
        if let value = wrappedValue { self = .present(value) } else { self = .absent }
    }

    @inlinable public var wrappedValue: Value? {
        get { if case .present(let value) = self { value } else { nil } }
        set { self = Indirect(wrappedValue: newValue) }
    }
}
