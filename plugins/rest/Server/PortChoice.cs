using System.Globalization;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>
/// The ports to try, one after the other: the one that is set and no other; or, when none is set and any will do, the one of the last
/// time, then the default and those above it.
/// </summary>
internal sealed class PortChoice
{
    private const int MaxAttempts = 100;

    private readonly ServerSettings _settings;
    private bool _isKept;

    /// <param name="kept">The port of the last time, as it was stored.</param>
    public PortChoice(ServerSettings settings, string? kept)
    {
        _settings = settings;
        _isKept = settings.FindsPort && int.TryParse(kept, NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            && last is > 0 and <= ushort.MaxValue;
        Current = _isKept ? int.Parse(kept!, CultureInfo.InvariantCulture) : settings.Port;
    }

    public int Current { get; private set; }

    /// <summary>The present one is taken: goes to the next. False when it is to be tried again.</summary>
    /// <param name="hasTimedOut">The port's previous owner, such as the previous manager, has had time to release it.</param>
    public bool TryNext(bool hasTimedOut)
    {
        if (_isKept)
        {
            (_isKept, Current) = hasTimedOut ? (false, _settings.Port) : (true, Current);
            return hasTimedOut;
        }

        if (!_settings.FindsPort || Current + 1 >= _settings.Port + MaxAttempts)
        {
            return false;
        }

        Current++;
        return true;
    }
}
