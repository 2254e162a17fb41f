using MgrPlatform.Commands.Caps;

namespace MgrPlatform.Monitor.Caps;

/// <summary>
/// An entity's parsed mon caps in Ceph's grammar, such as <c>allow r, allow command "osd new" with id=3, allow profile mgr</c>.
/// </summary>
public sealed class MonitorCaps
{
    /// <summary>Longer caps are rejected. Those that Ceph creates have a few hundred characters.</summary>
    public const int MaximumLength = 64 * 1024;

    // The config-key store holds secrets, so a general grant such as "allow r" does not cover it.
    private const string SecretService = "config-key";

    public static readonly MonitorCaps None = new("", []);

    /// <summary>The caps that monitors have on each other.</summary>
    public static readonly MonitorCaps AllowAll = new("allow *", [new CapGrant("", "", "", CapPermissions.Any)]);

    private MonitorCaps(string text, IReadOnlyList<CapGrant> grants)
    {
        Text = text;
        Grants = grants;
    }

    public string Text { get; }

    public IReadOnlyList<CapGrant> Grants { get; }

    /// <summary>The file systems that the entity may see; empty if it may see all.</summary>
    public IReadOnlyList<string> Filesystems =>
        Grants.Any(static grant => grant.Filesystem.Length == 0) ? [] : [.. Grants.Select(static grant => grant.Filesystem)];

    public bool IsAllowAll => Grants.Any(static grant => grant.IsAllowAll && grant.Network is null);

    /// <summary>Returns false if the text is invalid. The caps then grant nothing, even if some of the grants are valid.</summary>
    public static bool TryParse(string text, out MonitorCaps caps) => TryParse(text, out caps, out _);

    /// <param name="rest">The text after the last grant that could be parsed.</param>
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

    /// <summary>Parses caps. Invalid text grants nothing.</summary>
    public static MonitorCaps Parse(string text) =>
        TryParse(text, out var caps) ? caps : None;

    /// <summary>Whether the grants together allow the request.</summary>
    public bool Allow(CapRequest request)
    {
        var allowed = CapPermissions.None;
        foreach (var grant in Grants)
        {
            if (!grant.Reaches(request.From) || !Covers(grant, request.Filesystem))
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
                // This check is inside the loop, so that an entity without any grant is denied even a request that needs no
                // permission.
                return true;
            }
        }

        return false;
    }

    private static bool Covers(CapGrant grant, string? filesystem) =>
        filesystem is null || grant.Filesystem.Length == 0 || grant.Filesystem == filesystem;

    private static bool Applies(CapGrant grant, CapRequest request)
    {
        if (grant.Service.Length > 0)
        {
            return grant.Service == request.Service;
        }

        if (grant.Command.Length > 0)
        {
            return grant.Command == request.Command && grant.ConstraintsHold(request.Arguments, request.CephSpellings);
        }

        return request.Service != SecretService;
    }

    private static CapPermissions Granted(CapGrant grant, CapRequest request)
    {
        if (grant.Profile.Length > 0)
        {
            return CapProfiles.Grants(grant.Profile, request)
                .Aggregate(CapPermissions.None, (allowed, part) => allowed | Granted(part, request));
        }

        return Applies(grant, request) ? grant.Permissions : CapPermissions.None;
    }
}
