using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Finds a module's ConfigureServices method without loading the assemblies of the container.</summary>
internal static class ConfigureServicesMethod
{
    public const string Name = "ConfigureServices";

    private const string Collection = "Microsoft.Extensions.DependencyInjection.IServiceCollection";

    public static bool Exists(Type module) => module.GetMember(Name, MethodCall.AllMethods).Any(IsCallable);

    /// <summary>A method that is not public may be a helper of the module, for example for a web server of its own.</summary>
    public static string? FindMistake(Type module) => !Exists(module) && module.GetMember(Name).Length > 0
        ? $"{module.Name}.{Name} is never called; declare it as 'public static void {Name}(IServiceCollection services)'."
        : null;

    private static bool IsCallable(MemberInfo member) =>
        member is MethodInfo { IsStatic: true } method && method.GetParameters() is [{ ParameterType.FullName: Collection }];
}
