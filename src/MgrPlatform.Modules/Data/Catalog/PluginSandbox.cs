using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// What a sandboxed module may do besides reading its own directory, writing its data directory and calling the manager.
/// Wherever a sandbox is optional, null means that the module is unconfined.
/// </summary>
public sealed record PluginSandbox
{
    /// <summary>Marks an entry that refers to the value of one of the module's options.</summary>
    public const string OptionPrefix = "option:";

    private const string Unconfined = "run without a sandbox";

    /// <summary><c>"sandbox": {}</c>.</summary>
    public static PluginSandbox Strictest { get; } = new();

    public SandboxPorts Connect { get; init; } = SandboxPorts.None;

    public SandboxPorts Listen { get; init; } = SandboxPorts.None;

    public SandboxPaths Read { get; init; } = SandboxPaths.None;

    /// <summary>These can be read too.</summary>
    public SandboxPaths Write { get; init; } = SandboxPaths.None;

    /// <summary>It may start programs, which run in the same sandbox.</summary>
    public bool Programs { get; init; }

    /// <summary>While the operator has set this option, the module runs unconfined: it enables a feature that needs librados.</summary>
    public string? UnlessOption { get; init; }

    /// <summary>The options whose values change the sandbox.</summary>
    public IEnumerable<string> Options =>
        [.. Connect.Options, .. Listen.Options, .. Read.Options, .. Write.Options, .. UnlessOption is null ? [] : (string[])[UnlessOption]];

    /// <summary>What <paramref name="after"/> allows and <paramref name="before"/> does not; empty unless the sandbox is widened.</summary>
    public static ImmutableArray<string> Widening(PluginSandbox? before, PluginSandbox? after)
    {
        if (before is null)
        {
            return [];
        }

        return after is null ? [Unconfined] : after.GrantsBeyond(before);
    }

    /// <summary>One line for each grant, such as "connect to port 443". Each completes the phrase "the module may".</summary>
    public ImmutableArray<string> Grants() => GrantsBeyond(Strictest);

    /// <summary>Those lines of <see cref="Grants"/> that the other sandbox does not cover.</summary>
    public ImmutableArray<string> GrantsBeyond(PluginSandbox other)
    {
        List<string> lines =
        [
            .. Connect.DescribeBeyond(other.Connect).Select(static port => $"connect to {port}"),
            .. Listen.DescribeBeyond(other.Listen).Select(static port => $"listen on {port}"),
            .. Read.DescribeBeyond(other.Read.Union(other.Write)).Select(static path => $"read {path}"),
            .. Write.DescribeBeyond(other.Write).Select(static path => $"write {path}"),
        ];
        if (Programs && !other.Programs)
        {
            lines.Add("start programs");
        }

        if (UnlessOption is not null && UnlessOption != other.UnlessOption)
        {
            lines.Add($"{Unconfined} while its option '{UnlessOption}' is set");
        }

        return [.. lines];
    }

    public PluginSandbox Union(PluginSandbox other) => new()
    {
        Connect = Connect.Union(other.Connect),
        Listen = Listen.Union(other.Listen),
        Read = Read.Union(other.Read),
        Write = Write.Union(other.Write),
        Programs = Programs || other.Programs,
        UnlessOption = UnlessOption ?? other.UnlessOption,
    };

    /// <summary>As in the manifest, with every list present.</summary>
    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["network"] = new JsonObject { ["connect"] = Connect.ToJson(), ["listen"] = Listen.ToJson() },
            ["files"] = new JsonObject { ["read"] = Read.ToJson(), ["write"] = Write.ToJson() },
            ["programs"] = Programs,
        };
        if (UnlessOption is not null)
        {
            json["unless_option"] = UnlessOption;
        }

        return json;
    }

    /// <inheritdoc cref="ToJson"/>
    public JsonElement ToElement() => JsonElement.Parse(ToJson().ToJsonString());
}
