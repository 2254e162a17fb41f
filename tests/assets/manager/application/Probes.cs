using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Reflection;
using System.Resources;
using System.Runtime;
using System.Runtime.Loader;
using System.Xml.Serialization;
using Dapper;
using Humanizer;
using Microsoft.Data.SqlClient;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyModel;
using Microsoft.Extensions.Hosting;
using Serilog;

/// <summary>Code whose result depends on how its process was started.</summary>
public static class Probes
{
    private static readonly Dictionary<string, Func<object?>> All = new()
    {
        ["german number"] = () => decimal.Parse("1,5", German),
        ["british date"] = () => DateTime.Parse("03/04/2026", new CultureInfo("en-GB")).Month,
        ["sort order"] = () => string.Concat(new[] { "b", "A", "a" }.Order()),
        ["turkish case"] = () => (int)"i".ToUpper(new CultureInfo("tr-TR"))[0],
        ["region"] = () => new RegionInfo("CH").ISOCurrencySymbol,
        ["windows time zone"] = () => TimeZoneInfo.FindSystemTimeZoneById("Tokyo Standard Time").BaseUtcOffset,
        ["satellite resource"] = () => new ResourceManager("application.Texts", Own).GetString("Greeting", German),
        ["satellite of a package"] = () => TimeSpan.FromDays(2).Humanize(culture: German),
        ["heap limit"] = () => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes,
        ["concurrent gc"] = () => GCSettings.LatencyMode,
        ["thread pool"] = () => MinThreads(),
        ["ipv6 switch"] = () => Socket.OSSupportsIPv6,
        ["npgsql switch"] = () => Type.GetType("Npgsql.Util.Statics, Npgsql")!
            .GetField("LegacyTimestampBehavior", BindingFlags.Static | BindingFlags.NonPublic)!.GetValue(null),
        ["entry assembly"] = () => Assembly.GetEntryAssembly()!.GetName(),
        ["friendly name"] = () => AppDomain.CurrentDomain.FriendlyName,
        ["base directory"] = () => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "templates/report.sbn")).Trim(),
        ["appsettings"] = () => Configuration["Retries"],
        ["configuration converter"] = () => Configuration.GetValue<Size>("Max")!.Gib,
        ["newtonsoft converter"] = () => Newtonsoft.Json.JsonConvert.DeserializeObject<Size>("\"3G\"")!.Gib,
        ["yaml converter"] = () => new YamlDotNet.Serialization.Deserializer().Deserialize<Size>("4G").Gib,
        ["type by name"] = () => TypeDescriptor.GetConverter(typeof(Size)),
        ["dependency context"] = () => DependencyContext.Default!.RuntimeLibraries.Any(library => library.Name == "Dapper"),
        ["serilog configuration"] = () => CountLogEvents(),
        ["newer framework assembly"] = () => typeof(System.Formats.Tar.NewerCopy).Assembly.GetName().Version!.Major,
        ["native library"] = () => new SqliteConnection("Data Source=:memory:").ExecuteScalar<int>("select 6 * 7"),
        ["entity framework"] = () => new DbContext(new DbContextOptionsBuilder().UseSqlite().Options).Database.ProviderName,
        ["assembly for this platform"] = () => new SqlConnection("Database=pools").Database,

        // These depend on a process that runs only one build.
        ["process: load context"] = () => AssemblyLoadContext.GetLoadContext(Own)!.Name,
        ["process: location"] = () => FileVersionInfo.GetVersionInfo(Own.Location).FileVersion,
        ["process: working directory"] = () => File.Exists("templates/report.sbn"),
        ["process: generic host"] = () => Host.CreateApplicationBuilder().Configuration["Retries"],
        ["process: xml serializer"] = () => ToXml([new Size { Gib = 5 }]),
    };

    private static CultureInfo German => new("de-DE");

    private static Assembly Own => typeof(Probes).Assembly;

    private static IConfiguration Configuration => new ConfigurationBuilder().AddJsonFile("appsettings.json").Build();

    public static void Main() => Console.WriteLine(Run());

    public static string Run() => string.Join('\n', All.Select(probe => $"{probe.Key} = {Try(probe.Value)}"));

    private static string? Try(Func<object?> probe)
    {
        try
        {
            return Convert.ToString(probe(), CultureInfo.InvariantCulture);
        }
        catch (Exception error)
        {
            return $"FAILED {error.GetType().Name}: {error.Message}";
        }
    }

    private static int MinThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out _);
        return workers;
    }

    private static int CountLogEvents()
    {
        var file = Path.GetTempFileName();
        var configuration = Configuration;
        configuration["Serilog:WriteTo:0:Args:path"] = file;
        using (var logger = new LoggerConfiguration().ReadFrom.Configuration(configuration).CreateLogger())
        {
            logger.Debug("probe");
        }

        var count = File.ReadAllLines(file).Length;
        File.Delete(file);
        return count;
    }

    private static int ToXml(List<Size> sizes)
    {
        var text = new StringWriter();
        new XmlSerializer(sizes.GetType()).Serialize(text, sizes);
        return text.ToString().Length;
    }
}

[TypeConverter(typeof(SizeConverter))]
public sealed class Size
{
    public int Gib { get; set; }
}

public sealed class SizeConverter : TypeConverter
{
    public override bool CanConvertFrom(ITypeDescriptorContext? context, Type type) => type == typeof(string);

    public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object text) =>
        new Size { Gib = int.Parse(((string)text).TrimEnd('G')) };
}
