using System.Collections.Immutable;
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
}
