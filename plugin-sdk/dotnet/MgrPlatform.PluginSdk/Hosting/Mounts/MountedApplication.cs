using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>Creates, starts and stops one mounted application. The host holds its requests until it has started.</summary>
#pragma warning disable CA1001 // The token source has no timer, and may be cancelled after the application has stopped.
internal sealed class MountedApplication(MountOwner owner, MethodInfo factory)
#pragma warning restore CA1001
{
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _forced = new();
    private volatile MountServer? _server;

    /// <summary>It never completes if the start fails.</summary>
    public Task Started => _started.Task;

    private string Name => $"{factory.DeclaringType?.Name}.{factory.Name}";

    /// <summary>Runs the application until the token is cancelled. It throws if the application fails to start, or stops itself.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        // ASP.NET Core loads the module's assembly by its name, for example to find the controllers.
        using var scope = AssemblyLoadContext.EnterContextualReflection(owner.Module.GetType().Assembly);
        try
        {
            var server = new MountServer(owner.Module.Log);
            var application = await CreateAsync(server).ConfigureAwait(false);
            await using (application.ConfigureAwait(false))
            {
                Check(application, server);
                await ServeAsync(application, server, stopping).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (stopping.IsCancellationRequested && error is not OperationCanceledException)
        {
            owner.Module.Log.LogError(error, "The application of {Method} failed while it was being stopped", Name);
        }
    }

    public void ForceStop() => _ = _forced.CancelAsync();

    public async Task<JsonObject> HandleAsync(JsonElement parameters, RouteBodies bodies, CancellationToken cancellationToken)
    {
        var responding = _server?.TryHandle(parameters, bodies, cancellationToken)
            ?? throw new ModuleCallException(-ErrorCode.TryAgain, "the module's application is not running; try again");
        (var result, bodies.Response) = await responding.ConfigureAwait(false);
        return result;
    }

    private async Task<WebApplication> CreateAsync(MountServer server)
    {
        object[] arguments = [MountBuilder.Create(owner, server)];
        return factory.Invoke(factory.IsStatic ? null : owner.Module, BindingFlags.DoNotWrapExceptions, null, arguments, null) switch
        {
            Task<WebApplication> task => await task.ConfigureAwait(false),
            ValueTask<WebApplication> task => await task.ConfigureAwait(false),
            var returned => (WebApplication?)returned,
        } ?? throw new InvalidOperationException($"{Name} returned null; return the result of builder.Build()");
    }

    private void Check(WebApplication application, MountServer server)
    {
        // Any other server would listen on a port, without the keys and permissions of the module's routes.
        if (application.Services.GetService<IServer>() != server)
        {
            throw new InvalidOperationException(
                $"{Name} returned an application with its own server; build it from the method's parameter, and do not call UseKestrel");
        }

        // The host does not know these options, so they would always have their defaults.
        if (application.Services.GetService<OptionsSource>() is { } options)
        {
            throw new InvalidOperationException(
                $"{Name} calls AddModuleOptions<{options.Prototype.GetType().Name}>; move that call to the module's ConfigureServices");
        }
    }

    private async Task ServeAsync(WebApplication application, MountServer server, CancellationToken stopping)
    {
        server.MayStart = true;
        try
        {
            await application.StartAsync(stopping).ConfigureAwait(false);
        }
        catch
        {
            // Some hosted services may have started. The error of the start is the one to report.
            await application.StopAsync(_forced.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        _server = server;
        _started.TrySetResult();
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, application.Lifetime.ApplicationStopping))
        {
            await Task.Delay(Timeout.Infinite, either.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        }

        await application.StopAsync(_forced.Token).ConfigureAwait(false);
        if (!stopping.IsCancellationRequested)
        {
            throw new InvalidOperationException($"the application of {Name} has stopped itself");
        }
    }
}
