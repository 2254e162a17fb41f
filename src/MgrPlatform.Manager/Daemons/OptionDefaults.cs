using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.Daemons;

/// <summary>Keeps one copy of the 1,800 option defaults that each daemon sends, which are the same for most. Thread-safe.</summary>
internal sealed class OptionDefaults
{
    private const int Kept = 64; // A cluster has far fewer combinations of daemon type and release.

    private readonly Lock _lock = new();
    private readonly List<EncodedTextDictionary> _known = [];

    public IReadOnlyDictionary<string, string> Intern(IReadOnlyDictionary<string, string> defaults)
    {
        if (defaults is not EncodedTextDictionary received)
        {
            return defaults;
        }

        lock (_lock)
        {
            if (_known.Find(known => known.Bytes.Span.SequenceEqual(received.Bytes.Span)) is { } same)
            {
                return same;
            }

            if (_known.Count >= Kept)
            {
                _known.Clear();
            }

            _known.Add(received.Copy());
            return _known[^1];
        }
    }
}
