using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;

namespace MgrPlatform.Manager.Caps;

/// <summary>
/// A key's mgr caps, as comma-separated grants such as <c>allow *</c>, <c>allow rw</c>, <c>allow profile osd</c>, <c>allow module status
/// r</c>, <c>profile rbd pool=images</c> or <c>allow command "fs status" with fs=cephfs network 10.0.0.0/8</c>.
/// </summary>
internal sealed class ManagerCaps
{
    public static readonly ManagerCaps None = new([]);

    private const CapPermissions ReadWrite = CapPermissions.Read | CapPermissions.Write;

    private static readonly string[] ImageArguments = ["pool", "namespace"];

    private readonly IReadOnlyList<CapGrant> _grants;

    private ManagerCaps(IReadOnlyList<CapGrant> grants) => _grants = grants;

    public static ManagerCaps Everything { get; } = new([CapGrant.ForService("", CapPermissions.Any)]);

    /// <summary>As in Ceph, a syntax error in any grant makes the whole text grant nothing.</summary>
    public static ManagerCaps Parse(string text) =>
        CapParser.TryParse(text, isForManager: true, out var grants, out _) ? new([.. grants.SelectMany(Expand)]) : None;

    public bool Allows(CommandClaim claim)
    {
        // Each required permission may come from a different grant. A command that declares none is not open to all clients.
        var needed = claim.Needs switch
        {
            "" => CapPermissions.All,
            CommandPermission.Everything => CapPermissions.Any,
            _ => CapParser.Needs(claim.Needs),
        };
        return _grants.Where(grant => Holds(grant, claim))
            .Aggregate(CapPermissions.None, static (allowed, grant) => allowed | grant.Permissions)
            .HasFlag(needed);
    }

    private static bool Holds(CapGrant grant, CommandClaim claim) =>
        grant.Reaches(claim.Address)
        && (grant.Service.Length == 0 || grant.Service == claim.Service)
        && (grant.Module.Length == 0 || grant.Module == claim.Module)
        && (grant.Command.Length == 0 || grant.Command == claim.Prefix)

        // Only a module knows what its commands' arguments mean, so it checks their constraints in a second claim without a prefix.
        && ((grant.Module.Length > 0 && claim.Prefix.Length > 0) || grant.ConstraintsHold(claim.Arguments, claim.CephSpellings));

    private static IEnumerable<CapGrant> Expand(CapGrant grant) => grant.Profile switch
    {
        "" => [grant],
        "read-only" => [CapGrant.ForService("", CapPermissions.Read) with { Network = grant.Network }],
        "read-write" => [CapGrant.ForService("", ReadWrite) with { Network = grant.Network }],
        "crash" => [CapGrant.ForCommand("crash post") with { Network = grant.Network }],
        "rbd" or "rbd-read-only" when grant.Constraints.Keys.All(ImageArguments.Contains) =>
            [grant with { Module = "rbd_support", Permissions = grant.Profile == "rbd" ? ReadWrite : CapPermissions.Read }],
        _ => [], // Daemons' profiles: they report, and send no commands.
    };
}
