using System.Text.RegularExpressions;
using MgrPlatform.Modules.Features.Actions;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// The grants that a module's own key may have. The patterns are a subset of Ceph's grammars, so a grant that they do not know is refused.
/// </summary>
internal static partial class KeyGrants
{
    // A quoted name has no separator, so this class and Ceph find the same grants in a list.
    private const string Name = """([\w.-]+|"[^",;]+")""";
    private const string Namespace = $@"( namespace[= ]({Name}\*?|""""))?";
    private const string Pool = $" pool[= ]{Name}{Namespace}";
    private const string Network = @"( network [0-9a-fA-F.:/\[\]]+)?\z";
    private const string RbdProfile = $"profile rbd(-read-only)?{Pool}";
    private const string OsdPermissions = "(?= [rwxc])( (rw?x?|wx?|x))?( class-read)?( class-write)?";

    // Ceph reads 'all' as a wildcard.
    private const string FileSystemData = $@"{Namespace} tag cephfs data=(?!all( |\z))[\w.-]+";
    private const string AnyPath = """([\w./-]+|"[^",;]+")""";
    private const string Subdirectory = $"""(?="?/*\.?[\w-])(?!.*\.\.){AnyPath}""";

    /// <returns>The first grant in a service's capabilities that this kind of key may not have, or null.</returns>
    public static string? FindRefused(RadosKey key, string service, string caps)
    {
        var allowed = (key, service) switch
        {
            (RadosKey.Reader, _) => ReadGrant(),
            (RadosKey.Writer, "mon") => MonitorGrant(),
            (RadosKey.Writer, "osd") => OsdGrant(),
            (RadosKey.Writer, "mds") => MdsGrant(),
            (RadosKey.Writer, "mgr") => ManagerGrant(),
            _ => null,
        };
        return Separator().Split(caps).Select(static grant => grant.Trim()).FirstOrDefault(grant => allowed?.IsMatch(grant) != true);
    }

    // The comma in 'gids=1,2' separates no grants.
    [GeneratedRegex(";|,(?![0-9])")]
    private static partial Regex Separator();

    // Profiles are not accepted, because what they allow depends on the release.
    [GeneratedRegex(@"^allow (r|class-read|r class-read)( (pool|namespace|path|fsname)=[\w./*-]+| object_prefix [\w.-]+)*\z")]
    private static partial Regex ReadGrant();

    [GeneratedRegex(
        $@"^(allow r( fsname=[\w.-]+)?|(allow )?profile (rbd|fs-client|simple-rados-client(-with-blocklist)?)){Network}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex MonitorGrant();

    // RBD keys from before the profiles read the list of an image's clones in every pool.
    [GeneratedRegex(
        $"^({RbdProfile}|allow class-read object_prefix rbd_children|allow{OsdPermissions}"
            + $"({Pool}( object_prefix {Name})?|{FileSystemData})){Network}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex OsdGrant();

    // A plain 'allow r' shows only names and attributes, and lets a client mount the root above its directory.
    [GeneratedRegex(
        $@"^allow (r|r(wf?p?s?)?( fsname=[\w.-]+( path={AnyPath})?| path={Subdirectory}))"
            + $"( root_squash)?( uid=[0-9]+( gids=[0-9]+(,[0-9]+)*)?)?{Network}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex MdsGrant();

    // Not 'allow r', because Ceph's modules declare some changing commands as reads.
    [GeneratedRegex($"^{RbdProfile}{Network}", RegexOptions.ExplicitCapture)]
    private static partial Regex ManagerGrant();
}
