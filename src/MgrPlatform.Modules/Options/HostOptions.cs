using System.Collections.Immutable;
using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Options;

/// <summary>The options that the host gives every module, whatever its language: the log options and the operator's limits.</summary>
internal static class HostOptions
{
    /// <summary>An option that the module declares itself takes precedence.</summary>
    public static ImmutableArray<OptionDeclaration> AddTo(ImmutableArray<OptionDeclaration> declared) =>
        OperatorLimits.Join([.. declared.UnionBy(OptionTable.EveryModule, static option => option.Name)]);
}
