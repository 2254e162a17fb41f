using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>What every sandboxed module may read, because its runtime needs it.</summary>
internal static class RuntimePaths
{
    /// <summary>They select files that only a module with a network grant may read.</summary>
    public static string[] CertificateVariables { get; } =
        ["SSL_CERT_FILE", "SSL_CERT_DIR", "NODE_EXTRA_CA_CERTS", "NODE_USE_SYSTEM_CA", "REQUESTS_CA_BUNDLE"];

    /// <summary>Programs and libraries. Most of these are links into /usr.</summary>
    public static string[] System { get; } =
        [.. Existing("/usr", "/bin", "/sbin", "/lib", "/lib64").Where(static path => new DirectoryInfo(path).LinkTarget is null)];

    /// <summary>All of /proc, because a rule cannot name /proc/self. Landlock still hides other processes' memory and files.</summary>
    public static string[] Settings { get; } = ExistingOutsideUsr(
        "/proc", "/sys/devices/system/cpu", "/sys/fs/cgroup", "/dev/urandom", "/dev/random", "/dev/zero", "/etc/ld.so.cache",
        "/etc/localtime", "/etc/pki/tls/openssl.d", "/etc/crypto-policies", "/etc/mime.types", "/etc/os-release", "/etc/passwd",
        "/etc/group", "/etc/fonts");

    /// <summary>For name resolution. Tools replace these files while a module runs.</summary>
    public static string[] Network { get; } =
        ["/etc/hosts", "/etc/resolv.conf", "/etc/nsswitch.conf", "/etc/host.conf", "/etc/gai.conf", "/etc/services"];

    /// <summary>Ceph's modules import mgr_module.py and each other from the directory above.</summary>
    public static string FolderOf(Plugin plugin) => plugin.IsCephPlugin ? Path.GetDirectoryName(plugin.Folder)! : plugin.Folder;

    /// <summary>The module's code, the SDK, and the installation of an interpreter that is not in /usr.</summary>
    public static IEnumerable<string> CodeOf(Plugin plugin, LaunchPlan plan, ModuleHostOptions options)
    {
        List<string> paths = [FolderOf(plugin), options.SdkDirectory];
        if (plugin.IsCephPlugin && CephModules.FindFolder(options.PluginPaths) is { } ceph)
        {
            paths.Add(ceph);
        }

        if (plugin.Origin != PluginOrigin.Package && options.FindLibraries is { } findLibraries)
        {
            paths.AddRange(findLibraries(plugin));
        }

        if (plugin.Language == PluginLanguage.DotNet)
        {
            paths.Add(Path.GetDirectoryName(plan.Entry)!);
        }

        if (plan.Engine is "dotnet" or "jint")
        {
            paths.Add(Path.GetFullPath("../runtime", options.SdkDirectory));
            paths.Add("/etc/dotnet");
            paths.AddRange(Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } root && Path.IsPathRooted(root) ? [root] : []);
        }

        if (ProgramPath.Resolve(plan.Program) is { } program)
        {
            paths.AddRange(((string[])[program, FinalTarget(program)]).Distinct().Where(IsOutsideSystem).SelectMany(InstallationOf));
        }

        return paths.Distinct().Where(IsOutsideSystem);
    }

    /// <summary>The interpreter's own time zones.</summary>
    public static string[] TimeZonesOf(InterpreterFiles files) => ExistingOutsideUsr([.. files.TimeZones]);

    /// <summary>The files and directories in which the system, the manager's environment and the interpreter have their CAs.</summary>
    public static string[] CertificatesOf(InterpreterFiles files) =>
    [
        "/etc/ssl/certs", "/etc/pki/tls/certs", "/etc/pki/ca-trust",
        .. CertificateVariables.SelectMany(static name => Environment.GetEnvironmentVariable(name)?.Split(':') ?? [])
            .Where(Path.IsPathRooted),
        .. files.CertificateFile is { } file ? [file] : (string[])[],
        .. files.OpenSsl is { } openSsl ? [Path.Combine(openSsl, "cert.pem"), Path.Combine(openSsl, "certs")] : (string[])[],
    ];

    public static bool IsOutsideSystem(string path) => !Array.Exists(System, directory => Posix.IsWithin(path, directory));

    /// <summary>Not the whole prefix, which may be a home directory.</summary>
    private static string[] InstallationOf(string program)
    {
        if (!ProgramPath.IsExecutable(program))
        {
            return []; // A manifest can name any file as its interpreter.
        }

        var directory = Path.GetDirectoryName(program)!;
        if (Path.GetFileName(directory) == "bin" && Path.GetDirectoryName(directory) is { } prefix and not "/")
        {
            return [program, .. Existing($"{prefix}/lib", $"{prefix}/lib64", $"{prefix}/pyvenv.cfg")];
        }

        return [Directory.Exists($"{directory}/host/fxr") ? directory : program];
    }

    /// <summary>Every rule adds to a module's start, and a link into /usr needs none.</summary>
    private static string[] ExistingOutsideUsr(params string[] paths) =>
        Array.FindAll(Existing(paths), static path => !Posix.IsWithin(FinalTarget(path), "/usr"));

    private static string FinalTarget(string path)
    {
        try
        {
            return File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return path;
        }
    }

    private static string[] Existing(params string[] paths) => Array.FindAll(paths, Path.Exists);
}
