using System.ComponentModel;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using McMaster.NETCore.Plugins;

namespace MgrPlatform.PluginSdk.Runner;

/// <summary>
/// A plugin's assemblies: loaded in one way by the runner, mgrp-shared and the host, which compiles this file too. The SDK and the
/// framework are the loader's own; all else is the plugin's.
/// </summary>
internal sealed class PluginCode
{
    /// <summary>File names. A plugin's copy of one of these is not loaded a second time.</summary>
    private static readonly HashSet<string> Shared = FindSharedAssemblies();

    public PluginCode(string path, bool isUnloadable)
    {
        // .NET uses ReadyToRun code only from a mapped file, and never in an unloadable context. A file that is overwritten while it is
        // mapped can crash the process, so code that shares its process is read into memory. The host gives each run a private copy.
        var config = new PluginConfig(path) { LoadInMemory = isUnloadable, IsUnloadable = isUnloadable };
        var files = Directory.GetFiles(Path.GetDirectoryName(path)!);

        // Only copies are named, because the loader loads each named assembly with everything that it references.
        foreach (var copy in files.Where(static file => Shared.Contains(Path.GetFileName(file))))
        {
            config.SharedAssemblies.Add(new AssemblyName(Path.GetFileNameWithoutExtension(copy)));
        }

        Assembly = new PluginLoader(config).LoadDefaultAssembly();
        Context = AssemblyLoadContext.GetLoadContext(Assembly)!;

        // A library that came with no package is in no deps.json, and code in memory has no folder that .NET would look in.
        Context.ResolvingUnmanagedDll += (_, name) =>
            files.FirstOrDefault(file => ((string[])[name, $"{name}.so", $"lib{name}.so"]).Contains(Path.GetFileName(file))) is { } library
                ? NativeLibrary.Load(library)
                : 0;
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

            // It does not apply to the .NET programs that the module starts.
            Environment.SetEnvironmentVariable("DOTNET_ADDITIONAL_DEPS", null);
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
