using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>The sandbox that a module's manifest and options call for on one manager.</summary>
internal sealed record SandboxPolicy(OperatorSandbox Operator)
{
    /// <summary>With the values of options filled in; null when the module is unconfined.</summary>
    public PluginSandbox? Sandbox { get; private init; }

    /// <summary>Why there is no sandbox.</summary>
    public string Reason { get; private init; } = "";

    /// <summary>Why the module must not start.</summary>
    public string? Refusal { get; private init; }

    /// <summary>The options that the sandbox depends on.</summary>
    public ImmutableArray<string> Options { get; private init; } = [];

    /// <summary>Differs whenever a running module must be reloaded; empty for an unconfined one.</summary>
    public string Signature => Online?.Signature ?? Refusal ?? Sandbox?.ToJson().ToJsonString() ?? "";

    /// <summary>For the result of <see cref="WithoutNetwork"/>, the module's own policy.</summary>
    public SandboxPolicy? Online { get; private init; }

    /// <summary>An unconfined module gets a sandbox in which it can read all files. One that cannot be confined keeps its policy.</summary>
    public SandboxPolicy WithoutNetwork(Plugin plugin)
    {
        if (Sandbox is not null)
        {
            return this with { Online = this, Sandbox = Sandbox with { Connect = SandboxPorts.None, Listen = SandboxPorts.None } };
        }

        var imposed = new PluginSandbox { Read = new SandboxPaths(["/"], []), Programs = true };
        var hasConflict = plugin.Manifest is { } manifest && SandboxReader.FindConflict(manifest, imposed) is not null;
        return hasConflict ? this : this with { Online = this, Sandbox = imposed };
    }

    public static SandboxPolicy Of(Plugin plugin, string managerId, IReadOnlyDictionary<string, string> options)
    {
        var key = OperatorSandbox.KeyOf(plugin.Name);
        var policy = new SandboxPolicy(OperatorSandbox.Of(plugin.Name, options));
        if (policy.Operator.Problem is not null)
        {
            return policy with { Refusal = policy.Operator.DescribeProblem(plugin.Name, isDeclared: false) };
        }

        if (policy.Operator.ApplyTo(plugin.Manifest?.Sandbox) is not { } sandbox)
        {
            string reason;
            if (policy.Operator.IsOff)
            {
                reason = $"{key} is 'off'";
            }
            else if (plugin.Manifest is null)
            {
                reason = "the module has no manifest";
            }
            else
            {
                reason = "its manifest asks for no sandbox";
            }

            return policy with { Reason = reason };
        }

        // The operator may confine a module that needs librados only for a feature that is off.
        var conditional = sandbox with { UnlessOption = sandbox.UnlessOption ?? plugin.Manifest?.Sandbox?.UnlessOption };
        if (plugin.Manifest is { } manifest && SandboxReader.FindConflict(manifest, conditional) is { } conflict)
        {
            var refusal = manifest.IsConfinedByDefault
                ? $"it runs in a sandbox, and {conflict}. Add that to \"sandbox\" in {PluginManifest.FileName}. If it writes through "
                    + $"librados, also add the capability \"rados_write\". To run it without a sandbox, use 'ceph config set mgr {key} off'"
                : $"{key} cannot be enforced, because {conflict}; remove it with 'ceph config rm mgr {key}'";
            return policy with { Refusal = refusal };
        }

        // Both, because only the module knows whether it reads the option per manager.
        IEnumerable<string> ValuesOf(string option) => ((string[])[$"{managerId}/{option}", option])
            .Select(name => options.GetValueOrDefault(StoreKey.Of(plugin.Name, name), "").Trim())
            .Where(static value => value.Length > 0);
        if (sandbox.UnlessOption is { } unless && ValuesOf(unless).Any(static value => value is not ("false" or "False" or "0")))
        {
            return policy with { Reason = $"its option '{unless}' is set" };
        }

        return policy with
        {
            Options = [.. sandbox.Options],
            Sandbox = new PluginSandbox
            {
                Connect = Resolve(sandbox.Connect, ValuesOf),
                Listen = Resolve(sandbox.Listen, ValuesOf),
                Read = Resolve(sandbox.Read, ValuesOf),
                Write = Resolve(sandbox.Write, ValuesOf),
                Programs = sandbox.Programs,
            },
        };
    }

    private static SandboxPorts Resolve(SandboxPorts ports, Func<string, IEnumerable<string>> valuesOf) =>
        ports with { Numbers = [.. ports.Numbers.Union(ports.Options.SelectMany(valuesOf).Select(PortOf).OfType<int>())], Options = [] };

    private static SandboxPaths Resolve(SandboxPaths paths, Func<string, IEnumerable<string>> valuesOf)
    {
        var named = paths.Options.SelectMany(valuesOf)
            .Where(static value => value.StartsWith('/') && !value.Contains('\0', StringComparison.Ordinal))
            .Select(static value => SandboxReader.NormalizePath(Path.GetFullPath(value)));
        return new SandboxPaths([.. paths.Paths.Union(named.OfType<string>())], []);
    }

    /// <summary>The value may be a port, HOST:PORT or a URL.</summary>
    private static int? PortOf(string value)
    {
        if (value.Contains("://", StringComparison.Ordinal))
        {
            return Uri.TryCreate(value, UriKind.Absolute, out var url) && url.Port >= 0 ? url.Port : null;
        }

        var last = value[(value.LastIndexOf(':') + 1)..];
        return ushort.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : null;
    }
}
