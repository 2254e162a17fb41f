using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>The service scope of one request. It hides the container's types, so that a caller does not load their assemblies.</summary>
internal sealed class RequestServices(IServiceProvider root) : IAsyncDisposable
{
    private readonly IServiceScope _scope = root.CreateScope();

    public object? Find(Type type, object? key) => _scope.ServiceProvider.GetKeyedService(type, key);

    public ValueTask DisposeAsync() => new AsyncServiceScope(_scope).DisposeAsync();
}
