using MgrPlatform.Commands.Caps;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// What an entity may do at the monitors: <c>allow r, allow command "osd new" with id=3, allow profile mgr</c>. Ceph's grammar.
/// </summary>
public sealed class MonitorCaps
{
    /// <summary>Longer texts are no capabilities; Ceph's own are a few hundred characters.</summary>
    public const int MaximumLength = 64 * 1024;

    // Secrets live there, so that "allow r" must not read them.
    private const string SecretService = "config-key";

    public static readonly MonitorCaps None = new("", []);

    /// <summary>What a monitor may do at another one.</summary>
    public static readonly MonitorCaps AllowAll = new("allow *", [new CapGrant("", "", "", CapPermissions.Any)]);

    private MonitorCaps(string text, IReadOnlyList<CapGrant> grants)
    {
        Text = text;
        Grants = grants;
    }

    public string Text { get; }

    public IReadOnlyList<CapGrant> Grants { get; }

    /// <summary>The file systems that may be seen; empty for all of them.</summary>
    public IReadOnlyList<string> Filesystems =>
        Grants.Any(static grant => grant.Filesystem.Length == 0) ? [] : [.. Grants.Select(static grant => grant.Filesystem)];

    public bool IsAllowAll => Grants.Any(static grant => grant.IsAllowAll && grant.Network is null);

    /// <summary>False when the text is not of the grammar; nothing of it holds then.</summary>
    public static bool TryParse(string text, out MonitorCaps caps) => TryParse(text, out caps, out _);

    /// <param name="rest">What follows the last grant that could be read.</param>
    public static bool TryParse(string text, out MonitorCaps caps, out string rest)
    {
        rest = text;
        if (text.Length <= MaximumLength && CapParser.TryParse(text, isForManager: false, out var grants, out rest))
        {
            caps = new MonitorCaps(text, grants);
            return true;
        }

        caps = None;
        return false;
    }

    /// <summary>Text that is not of the grammar grants nothing.</summary>
    public static MonitorCaps Parse(string text) =>
        TryParse(text, out var caps) ? caps : None;

    /// <summary>Whether all grants together allow it.</summary>
    public bool Allow(CapRequest request)
    {
        var allowed = CapPermissions.None;
        foreach (var grant in Grants)
        {
            if (!grant.Reaches(request.From))
            {
                continue;
            }

            if (grant.IsAllowAll)
            {
                return true;
            }

            allowed |= Granted(grant, request);
            if ((allowed & request.Needed) == request.Needed)
            {
                // With nothing needed nothing need be granted, but somebody without a single grant is nobody here.
                return true;
            }
        }

        return false;
    }

    private static CapPermissions Granted(CapGrant grant, CapRequest request)
    {
        if (grant.Profile.Length > 0)
        {
            return CapProfiles.Grants(grant.Profile, request)
                .Aggregate(CapPermissions.None, (allowed, part) => allowed | Granted(part, request));
        }

        var holds = grant.Service.Length > 0 ? grant.Service == request.Service
            : grant.Command.Length > 0 ? grant.Command == request.Command && grant.ConstraintsHold(request.Arguments)
            : request.Service != SecretService;
        return holds ? grant.Permissions : CapPermissions.None;
    }
}
