namespace MgrPlatform.Manager.Daemons;

/// <summary>
/// The differences between recent readings (<see cref="CounterDelta"/>), stored consecutively in one reused buffer. As separate objects
/// they would survive twenty reports and delay the collection of the other garbage that reports leave in the old generation: 100 MB with
/// 5000 daemons.
/// </summary>
/// <param name="capacity">How many are kept.</param>
internal sealed class CounterDeltas(int capacity)
{
    private readonly int[] _lengths = new int[capacity]; // Indexed by a delta's sequence number modulo the capacity.
    private byte[] _bytes = [];
    private int _start;
    private int _end;
    private long _added;

    /// <param name="age">0 for the newest.</param>
    public ReadOnlySpan<byte> this[int age]
    {
        get
        {
            var end = _end;
            var slot = (int)((_added - 1) % capacity);
            for (var newer = 0; newer < age; newer++)
            {
                end -= _lengths[slot];
                slot = (slot == 0 ? capacity : slot) - 1;
            }

            return _bytes.AsSpan(end - _lengths[slot], _lengths[slot]);
        }
    }

    /// <summary>Appends a delta, and drops the oldest when the capacity is exceeded.</summary>
    public void Add(ReadOnlySpan<byte> delta)
    {
        ref var length = ref _lengths[_added % capacity];
        if (_added >= capacity)
        {
            _start += length;
        }

        length = delta.Length;
        _added++;
        if (_end + delta.Length > _bytes.Length)
        {
            MakeRoom(delta.Length);
        }

        delta.CopyTo(_bytes.AsSpan(_end));
        _end += delta.Length;
    }

    /// <summary>
    /// Moves the deltas to the start of the buffer. It reallocates if less than a fifth, or more than three quarters, would be free.
    /// </summary>
    private void MakeRoom(int length)
    {
        var kept = _bytes.AsSpan(_start.._end);
        var needed = kept.Length + length;
        var fits = needed + (needed / 4) <= _bytes.Length && _bytes.Length <= needed * 4;
        var target = fits ? _bytes : new byte[needed + (needed / 2)];
        kept.CopyTo(target);
        (_bytes, _start, _end) = (target, 0, kept.Length);
    }
}
