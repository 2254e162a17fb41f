using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Rest.Keys;

/// <summary>
/// Limits and logs failed authentications. All clients of a proxy share one address, so failures are counted by address and key name. The
/// same wrong key counts only once, so a client that keeps sending a deleted key does not lock out others.
/// </summary>
internal sealed partial class FailureLimiter(TimeProvider time, ILogger log)
{
    private const int MaxPerName = 10;
    private const int MaxPerAddress = 100;
    private const int MaxAddresses = 1000;
    private const int MaxLogLines = 10;
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<IPAddress, Failures> _addresses = [];
    private (int Lines, DateTimeOffset Until) _logged;

    /// <summary>Whether these very credentials have just failed, so that they need not be verified again.</summary>
    public bool HasFailed(IPAddress address, KeyMark mark)
    {
        lock (_gate)
        {
            return Current(address)?.NamesByMark.ContainsKey(mark) == true;
        }
    }

    /// <summary>How long the address must wait before it tries another key for this name, or null when it may try now.</summary>
    public TimeSpan? Wait(IPAddress address, string name)
    {
        lock (_gate)
        {
            if (Current(address) is not { } failures)
            {
                return null;
            }

            var names = failures.NamesByMark.Values;
            var isLimited = names.Count >= MaxPerAddress || names.Count(failed => failed == Shorten(name)) >= MaxPerName;
            return isLimited ? failures.Until - time.GetUtcNow() : null;
        }
    }

    public void Failed(IPAddress address, string name, KeyMark mark)
    {
        lock (_gate)
        {
            var now = time.GetUtcNow();
            if (Current(address) is not { } failures)
            {
                if (_addresses.Count >= MaxAddresses)
                {
                    _addresses.Remove(_addresses.MinBy(static pair => pair.Value.Until).Key);
                }

                _addresses[address] = failures = new Failures(now + Window, []);
            }

            failures.NamesByMark[mark] = Shorten(name);
            Log(address, name, now);
        }
    }

    private static string Shorten(string name) => name[..Math.Min(name.Length, ApiKeyStore.MaxNameLength)];

    private Failures? Current(IPAddress address) =>
        _addresses.TryGetValue(address, out var failures) && failures.Until > time.GetUtcNow() ? failures : null;

    private void Log(IPAddress address, string name, DateTimeOffset now)
    {
        _logged = _logged.Until > now ? (_logged.Lines + 1, _logged.Until) : (1, now + Window);
        if (_logged.Lines <= MaxLogLines)
        {
            // A client may have put its key where the name belongs.
            var shown = ApiKeyStore.IsName(name) && !PartOfKey().IsMatch(name) ? $"key '{name}'" : "a key with an invalid name";
            log.LogWarning("Authentication failed for {Key} from {Address}", shown, address);
        }
        else if (_logged.Lines == MaxLogLines + 1)
        {
            log.LogWarning("More than {Count} authentication failures in a minute; the rest of them are not logged", MaxLogLines);
        }
    }

    [GeneratedRegex("[0-9a-fA-F]{16}")]
    private static partial Regex PartOfKey();

    private sealed record Failures(DateTimeOffset Until, Dictionary<KeyMark, string> NamesByMark);
}
