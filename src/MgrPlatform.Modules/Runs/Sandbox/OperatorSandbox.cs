using System.Text.Json;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Runs.Sandbox;

/// <summary>The option <c>mgr/NAME/sandbox</c>, with which an operator imposes, widens or disables a module's sandbox.</summary>
/// <param name="Text">As it is stored; null when it is not set.</param>
public sealed record OperatorSandbox(string? Text)
{
    public const string OptionName = "sandbox";

    private const int MaxTextLength = 64 * 1024;
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, MaxDepth = 8 };

    public static OptionDeclaration Declaration { get; } = new(
        OptionName,
        "str",
        null,
        "Imposes a sandbox on this module or widens its own: 'on', a JSON object as in the manifest, or 'off'",
        "The module is reloaded when its sandbox changes.",
        null,
        null,
        [],
        [],
        [],
        Runtime: true);

    /// <summary>What the operator adds to the manifest's sandbox.</summary>
    public PluginSandbox? Grants { get; private init; }

    public bool IsOff => Text == "off";

    /// <summary>Why the value is not a valid sandbox. The module does not start then.</summary>
    public string? Problem { get; private init; }

    /// <summary>The module never runs unconfined, whatever its manifest declares.</summary>
    public bool IsImposed => Grants is not null || Problem is not null;

    public static string KeyOf(string module) => StoreKey.Of(module, OptionName);

    /// <param name="options">All options of modules, as the cluster has them.</param>
    public static OperatorSandbox Of(string module, IReadOnlyDictionary<string, string> options) =>
        Parse(options.GetValueOrDefault(KeyOf(module)));

    public static OperatorSandbox Parse(string? stored)
    {
        var text = stored?.Trim().TrimStart('\uFEFF');
        if (string.IsNullOrEmpty(text))
        {
            return new OperatorSandbox(Text: null);
        }

        var setting = new OperatorSandbox(text);
        if (text.ToUpperInvariant() is "ON" or "TRUE" or "YES")
        {
            return setting with { Grants = PluginSandbox.Strictest };
        }

        if (text.AsSpan().IndexOfAny("{}:") < 0)
        {
            return setting;
        }

        List<string> problems = [];
        var grants = Read(text, problems);
        return problems.Count == 0
            ? setting with { Grants = grants }
            : setting with { Problem = ModuleText.OneLine(string.Join("; ", problems.Take(5))) };
    }

    /// <summary>Why the value is invalid; null if it is valid.</summary>
    /// <param name="isDeclared">Whether the module has an option of this name itself.</param>
    public string? DescribeProblem(string module, bool isDeclared) => this switch
    {
        { Problem: { } problem } => $"the option {KeyOf(module)} is invalid: {problem}",
        _ => isDeclared ? null : CheckWord(module)?.Problem,
    };

    /// <summary>The sandbox that results for a manifest's; null means unconfined.</summary>
    public PluginSandbox? ApplyTo(PluginSandbox? declared)
    {
        if (IsOff)
        {
            return null;
        }

        // A manifest cannot lift a sandbox that the operator has set.
        return Grants is null ? declared : (declared ?? PluginSandbox.Strictest).Union(Grants) with { UnlessOption = Grants.UnlessOption };
    }

    /// <summary>Reports a value that is neither a known word nor JSON. It is valid if the module has such an option itself.</summary>
    internal InvalidOption? CheckWord(string module) => Text is not null && !IsOff && !IsImposed
        ? new InvalidOption(module, OptionName, "'on', 'off' or a JSON object", IsSecret: false)
        : null;

    private static PluginSandbox? Read(string text, List<string> problems)
    {
        if (text.Length > MaxTextLength)
        {
            problems.Add($"it is longer than {MaxTextLength} characters");
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(text, Lenient);
            return new SandboxReader(problems).Read(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            problems.Add("it is not JSON; in a shell, put the whole value in single quotes");
            return null;
        }
    }
}
