using System.Globalization;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>
/// The sequence of ports to try. A configured port is the only choice. If none is configured and searching is allowed, the order is the
/// last used port, the default port, and then the ports above it.
/// </summary>
internal sealed class PortChoice
{
    private const int MaxAttempts = 100;

    private readonly ServerSettings _settings;
    private bool _isKept;

    /// <param name="kept">The last used port, as stored.</param>
    public PortChoice(ServerSettings settings, string? kept)
    {
        _settings = settings;
        _isKept = settings.FindsPort && int.TryParse(kept, NumberStyles.None, CultureInfo.InvariantCulture, out var last)
            && last is > 0 and <= ushort.MaxValue;
        Current = _isKept ? int.Parse(kept!, CultureInfo.InvariantCulture) : settings.Port;
    }

    public int Current { get; private set; }

    /// <summary>Moves on from a port that is in use. Returns false if the same port should be retried.</summary>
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
