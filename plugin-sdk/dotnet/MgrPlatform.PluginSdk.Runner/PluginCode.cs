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
    private static readonly HashSet<string> Framework =
    [
        .. ((string?)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") ?? "").Split(':')
            .Where(static path => path.Contains(".App/", StringComparison.Ordinal)).Select(static path => Path.GetFileName(path)),
    ];

    public PluginCode(string path, bool isUnloadable)
    {
        // .NET uses ReadyToRun code only from a mapped file, and never in an unloadable context. A file that is overwritten while it is
        // mapped can crash the process, so code that shares its process is read into memory. The host gives each run a private copy.
        var config = new PluginConfig(path) { LoadInMemory = isUnloadable, IsUnloadable = isUnloadable };
        config.SharedAssemblies.Add(typeof(MgrModule).Assembly.GetName());
        var files = Directory.GetFiles(Path.GetDirectoryName(path)!);
        foreach (var copy in files.Where(static file => Framework.Contains(Path.GetFileName(file))))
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
}
