using System.Collections.Immutable;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Sandbox;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>The options that the host gives every module, whatever its language: for its log, sandbox and limits.</summary>
public static class HostOptions
{
    /// <summary>An option that the module declares itself takes precedence.</summary>
    public static ImmutableArray<OptionDeclaration> AddTo(ImmutableArray<OptionDeclaration> declared) =>
        OperatorLimits.Join([.. declared.UnionBy([.. OptionTable.EveryModule, OperatorSandbox.Declaration], static option => option.Name)]);

    /// <summary>Secret options are left out, so that <c>config set</c> refuses them.</summary>
    public static ImmutableArray<OptionDeclaration> ListedFor(ModuleReport module) =>
        AddTo(module.Options).RemoveAll(static option => option.IsSecret);

    /// <summary>Finds the invalid values of the sandbox and the limits. The module does not start with one.</summary>
    internal static IEnumerable<InvalidOption> FindInvalidRestrictions(
        string module, ImmutableArray<OptionDeclaration> declared, IReadOnlyDictionary<string, string> stored)
    {
        // Invalid JSON is left to SandboxPolicy, which refuses it before any code is loaded.
        var invalid = OperatorLimits.Declarations.Select(limit => OperatorLimits.Table.CheckForHost(module, limit.Name, stored))
            .Append(OperatorSandbox.Of(module, stored).CheckWord(module));
        return invalid.OfType<InvalidOption>().Where(option => !OperatorLimits.IsDeclared(declared, option.Name));
    }
}
