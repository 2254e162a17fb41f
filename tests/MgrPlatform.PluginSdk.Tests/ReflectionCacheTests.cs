using System.Reflection;
using System.Reflection.Metadata;
using MgrPlatform.PluginSdk.Hosting;
using Microsoft.AspNetCore.Mvc;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>Unloading a module clears the reflection caches of its process, in which another module may be loading.</summary>
public sealed class ReflectionCacheTests
{
    [Fact]
    public void A_binding_attribute_still_applies_after_the_caches_are_cleared()
    {
        var routes = new RouteTable(typeof(Paged), null, new DeclarationErrors());
        var before = Parameters();

        foreach (var handler in typeof(object).Assembly.GetCustomAttributes<MetadataUpdateHandlerAttribute>())
        {
            handler.HandlerType.GetMethod("ClearCache")?.Invoke(null, [new[] { typeof(Paged) }]);
        }

        var after = Parameters();
        Assert.NotSame(before[0], after[0]);
        Assert.True(routes.Applies(after[0], typeof(FromQueryAttribute)));
        Assert.False(routes.Applies(after[1], typeof(FromQueryAttribute)));
    }

    private static ParameterInfo[] Parameters() => typeof(Paged).GetMethod(nameof(Paged.Find))!.GetParameters();

    internal sealed class Paged : MgrModule
    {
        [ModuleRoute("GET", "/")]
        public static string Find([FromQuery(Name = "pageSize")] int? size, int? page) => $"{size} {page}";
    }
}
