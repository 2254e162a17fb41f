using System.ComponentModel;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using McMaster.NETCore.Plugins;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// A plugin's assemblies, loaded by the runner, mgrp-shared or the host, which compiles this file too. A process that was started with
/// the plugin's <c>.deps.json</c> resolves them itself. In any other, the plugin gets its own load context, and shares only the SDK and
/// the framework.
/// </summary>
internal sealed class PluginCode
{
    /// <summary>The host sets this in the runtime settings of a process in which the module is the application.</summary>
    public const string ApplicationSwitch = "MgrPlatform.ModuleIsApplication";

    private const string DepsFiles = "APP_CONTEXT_DEPS_FILES";

    /// <summary>File names. A plugin's copy of one of these is not loaded a second time.</summary>
    private static readonly Lazy<HashSet<string>> Shared = new(FindSharedAssemblies);

    private static readonly string? StartDepsFile = Path.GetFileName(((string?)AppContext.GetData(DepsFiles))?.Split(';')[0]);

    public PluginCode(string path, bool isUnloadable)
    {
        var deps = Path.ChangeExtension(path, ".deps.json");
        AppContext.TryGetSwitch(ApplicationSwitch, out var isApplication);
        Assembly = isApplication && StartDepsFile == Path.GetFileName(deps)
            ? new PluginLoader(new PluginConfig(path) { PreferSharedTypes = true }).LoadAssembly(Path.GetFileNameWithoutExtension(path))
            : LoadSeparately(path, isUnloadable);
        Context = AssemblyLoadContext.GetLoadContext(Assembly)!;
        if (!isApplication)
        {
            return;
        }

        Assembly.SetEntryAssembly(Assembly);
        HideAdditionalDeps();
        if (Context != AssemblyLoadContext.Default)
        {
            // Under a debugger, one process loads each new build, so that the breakpoints survive a reload.
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", Path.GetDirectoryName(path) + '/');
            AppContext.SetData(DepsFiles, deps);
        }
    }

    public Assembly Assembly { get; }

    private AssemblyLoadContext Context { get; }

    /// <returns>Dead once nothing holds the code any more, this object included.</returns>
    public WeakReference Unload()
    {
        // Libraries that keep types in static caches, as JsonSerializer does, name a method that empties them for hot reload.
        var caches =
            from assembly in AssemblyLoadContext.Default.Assemblies
            from handler in assembly.GetCustomAttributes<MetadataUpdateHandlerAttribute>()
            select handler.HandlerType.GetMethod(
                "ClearCache", BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic, [typeof(Type[])]);
        foreach (var clear in caches)
        {
            clear?.Invoke(null, [null]);
        }

        Context.Assemblies.ToList().ForEach(TypeDescriptor.Refresh);
        Context.Unload();
        return new WeakReference(Context);
    }

    private static Assembly LoadSeparately(string path, bool isUnloadable)
    {
        // .NET uses ReadyToRun code only from a mapped file, and never in an unloadable context. A file that is overwritten while it is
        // mapped can crash the process, so code that shares its process is read into memory. The host gives each run a private copy.
        var config = new PluginConfig(path) { LoadInMemory = isUnloadable, IsUnloadable = isUnloadable };
        var files = Directory.GetFiles(Path.GetDirectoryName(path)!);

        // Only copies are named, because the loader loads each named assembly with everything that it references.
        foreach (var copy in files.Where(static file => Shared.Value.Contains(Path.GetFileName(file))))
        {
            config.SharedAssemblies.Add(new AssemblyName(Path.GetFileNameWithoutExtension(copy)));
        }

        var assembly = new PluginLoader(config).LoadDefaultAssembly();

        // A library that came with no package is in no deps.json, and code in memory has no folder that .NET would look in.
        AssemblyLoadContext.GetLoadContext(assembly)!.ResolvingUnmanagedDll += (_, name) =>
            files.FirstOrDefault(file => ((string[])[name, $"{name}.so", $"lib{name}.so"]).Contains(Path.GetFileName(file))) is { } library
                ? NativeLibrary.Load(library)
                : 0;
        return assembly;
    }

    /// <summary>They do not apply to the .NET programs that the module starts.</summary>
    private static void HideAdditionalDeps() => Environment.SetEnvironmentVariable("DOTNET_ADDITIONAL_DEPS", null);

    private static HashSet<string> FindSharedAssemblies()
    {
        HashSet<string> names = ["MgrPlatform.PluginSdk.dll"];
        string? upgrades = null;
        foreach (var path in ((string?)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") ?? "").Split(':'))
        {
            // The host names a plugin's newer versions of framework assemblies by a path that leaves the runner's directory.
            var isUpgrade = path.Contains("/../", StringComparison.Ordinal);
            upgrades = isUpgrade ? Path.GetDirectoryName(path) : upgrades;
            if (isUpgrade || path.Contains(".App/", StringComparison.Ordinal))
            {
                names.Add(Path.GetFileName(path));
            }
        }

        if (upgrades is not null)
        {
            AssemblyLoadContext.Default.Resolving += (context, name) => LoadDependency(context, name.Name, upgrades);
            HideAdditionalDeps();
        }

        return names;
    }

    /// <summary>A newer version of a framework assembly can need one that the framework lacks.</summary>
    private static Assembly? LoadDependency(AssemblyLoadContext context, string? name, string folder)
    {
        var file = Path.Join(folder, $"{name}.dll");
        var isReferenced = context.Assemblies.SelectMany(static loaded => loaded.GetReferencedAssemblies()).Any(used => used.Name == name);
        return isReferenced && File.Exists(file) ? context.LoadFromAssemblyPath(file) : null;
    }
}
