using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection.Infrastructure;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.PluginSdk.Hosting.Mounts;

/// <summary>Prepares the builder that the method of a mount gets. It has the defaults of ASP.NET Core, except for these.</summary>
internal static class MountBuilder
{
    private static readonly (string Category, LogLevel Level)[] LogLevels =
    [
        ("Microsoft.AspNetCore", LogLevel.Warning),
        ("Microsoft.AspNetCore.DataProtection", LogLevel.Error), // It warns at each start about keys that most applications never use.
        ("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None), // Otherwise it creates an activity for each request.
        ("Microsoft.Hosting.Lifetime", LogLevel.Warning),
        ("System.Net.Http.HttpClient", LogLevel.Warning), // It logs each URL, which can hold a token.
    ];

    public static WebApplicationBuilder Create(MountOwner owner, MountServer server)
    {
        var (module, host) = (owner.Module, owner.Module.Host);
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            ApplicationName = module.GetType().Assembly.GetName().Name,
            ContentRootPath = host.Identity.PluginPath,
            EnvironmentName = Environments.Production,

            // A run's files never change, and each watcher would use one of the user's few inotify instances.
            Args = ["--hostBuilder:reloadConfigOnChange=false"],
        });
        builder.Services
            .AddSingleton<IServer>(server)
            .AddSingleton<IHostLifetime, NoLifetime>()
            .AddSingleton(module.GetType(), module)
            .AddSingleton(host)
            .AddSingleton(host.Time);
        owner.Services?.ShareOptions(builder.Services);
        CallerAuthentication.Register(builder.Services);
        AddLog(builder, owner.Log);
        AddKeyDirectory(builder.Services, host.Identity);
        return builder;
    }

    private static void AddLog(WebApplicationBuilder builder, LogBatch log)
    {
        builder.Logging.ClearProviders().AddProvider(new ModuleLoggerProvider(log));
        builder.Services.Configure<LoggerFilterOptions>(static options =>
        {
            options.MinLevel = LogLevel.Trace; // The option log_level decides.
            foreach (var (category, level) in LogLevels)
            {
                // The last rule for a category wins, so appsettings.json can override these.
                options.Rules.Insert(0, new LoggerFilterRule(providerName: null, category, level, filter: null));
            }
        });
    }

    /// <summary>Data protection would use the home directory, and tie its data to the content root, which each reload changes.</summary>
    private static void AddKeyDirectory(IServiceCollection services, ModuleIdentity identity)
    {
        services.AddSingleton<IApplicationDiscriminator>(new ModuleName(identity.Module));
        services.AddOptions<KeyManagementOptions>().Configure<ILoggerFactory>((options, loggers) => options.XmlRepository =
            new FileSystemXmlRepository(new DirectoryInfo(Path.Combine(identity.DataDirectory, "data-protection-keys")), loggers));
    }

    private sealed record ModuleName(string Discriminator) : IApplicationDiscriminator;

    /// <summary>The default lifetime handles the signals of the process, which may be the manager's.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
