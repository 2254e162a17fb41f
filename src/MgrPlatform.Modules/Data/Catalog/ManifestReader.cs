using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>Reads <c>plugin.json</c> and reports all its errors at once, each with the field's name.</summary>
public static partial class ManifestReader
{
    internal const int MaximumLength = 256 * 1024;
    private const int MaxTextLength = 1000;
    private const int MaxVersionLength = 64;
    private static readonly JsonDocumentOptions Lenient =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, MaxDepth = 16 };

    /// <summary>Reads a manifest from its file, which may be anything: a module can write in its own folder.</summary>
    /// <inheritdoc cref="Read" path="/param"/>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static (PluginManifest? Manifest, ImmutableArray<string> Problems) ReadFile(string path, bool isPacked = false)
    {
        if (Posix.TryStat(path, followLink: true) is { IsFile: false })
        {
            return (null, [$"{PluginManifest.FileName} is not a regular file"]);
        }

        using var file = File.OpenRead(path);
        var json = new byte[Math.Min(file.Length, MaximumLength + 1)];
        return Read(json.AsMemory(0, file.ReadAtLeast(json, json.Length, throwOnEndOfStream: false)), isPacked);
    }

    /// <summary>Reads a manifest; with problems there is no manifest.</summary>
    /// <param name="isPacked">
    /// The manifest is that of a package. In that format, a missing <c>sandbox</c> means <c>false</c>. A repeated key is no
    /// problem here, because an installed package must stay readable.
    /// </param>
    public static (PluginManifest? Manifest, ImmutableArray<string> Problems) Read(ReadOnlyMemory<byte> json, bool isPacked = false)
    {
        if (json.Length > MaximumLength)
        {
            return (null, [$"{PluginManifest.FileName} is longer than {MaximumLength} bytes"]);
        }

        try
        {
            using var document = JsonDocument.Parse(new MemoryStream(json.ToArray()), Lenient);
            return new Reader(isPacked).Read(document.RootElement);
        }
        catch (JsonException) when (json.Span.Contains((byte)0))
        {
            return (null, [$"{PluginManifest.FileName} is not UTF-8 text; save it as UTF-8"]);
        }
        catch (JsonException) when (json.Span.Trim(" \t\r\n"u8).IsEmpty)
        {
            return (null, [$"{PluginManifest.FileName} is empty"]);
        }
        catch (JsonException error)
        {
            return (null, [$"{PluginManifest.FileName} is not JSON: line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}"]);
        }
        catch (InvalidOperationException)
        {
            return (null, [$"{PluginManifest.FileName} contains a string that is not valid Unicode; save it as UTF-8"]);
        }
    }

    [GeneratedRegex("^[a-z][a-z0-9_]{0,62}$")]
    internal static partial Regex NamePattern();

    private sealed class Reader(bool isPacked)
    {
        private readonly List<string> _problems = [];

        public (PluginManifest?, ImmutableArray<string>) Read(JsonElement root)
        {
            if (root.ValueKind != JsonValueKind.Object)
            {
                return (null, [$"{PluginManifest.FileName} must contain a JSON object"]);
            }

            RefuseUnknown(
                root, "",
                ["$schema", "name", "version", "description", "language", "command", "entry", "interpreter",
                    "isolation", "engine", "standby", "requires", "capabilities", "sandbox", "limits", "pages", "compatibility", "level",
                    "store_version", "keep_ports", "held_changes", NeededSdk.Field]);
            if (NeededSdk.FindProblem(root) is { } sdkProblem)
            {
                _problems.Insert(0, sdkProblem); // Unknown fields are probably those of the newer version.
            }

            var name = Text(root, "name", required: true) ?? "";
            if (name.Length > 0 && !NamePattern().IsMatch(name))
            {
                _problems.Add($"name: '{name}' must consist of lowercase letters, digits and _, and begin with a letter");
            }

            var hasCommand = root.TryGetProperty("command", out var command);
            var language = (hasCommand ? null : Choice(root, "language", required: true, "python", "javascript", "dotnet")) switch
            {
                "javascript" => PluginLanguage.JavaScript,
                "dotnet" => PluginLanguage.DotNet,
                _ => hasCommand ? PluginLanguage.Executable : PluginLanguage.Python,
            };
            var (isolation, engine) = Placement(root, language);

            var entry = Text(root, "entry", required: false);
            if (entry is not null && (Path.IsPathRooted(entry) || entry.Split('/').Contains("..")))
            {
                _problems.Add($"entry: '{entry}' must be a file inside the plugin's folder");
            }

            var interpreter = Text(root, "interpreter", required: false);
            if (interpreter is not null && !Path.IsPathRooted(interpreter))
            {
                _problems.Add($"interpreter: '{interpreter}' must be an absolute path");
            }

            var standby = Choice(root, "standby", required: false, "cold", "warm", "serve");
            var isForCephMgr = root.TryGetProperty(CephCompatibility.Field, out _);
            var hasSandboxField = root.TryGetProperty("sandbox", out var sandboxField);
            var isConfinedByDefault = !hasSandboxField && !isPacked && !isForCephMgr && isolation == "child";
            var sandbox = isConfinedByDefault ? PluginSandbox.Strictest : Sandbox(sandboxField);
            var manifest = new PluginManifest(
                name,
                ModuleText.OneLine(Text(root, "version", required: false, longest: MaxVersionLength) ?? "0.0.0"),
                ModuleText.OneLine(Text(root, "description", required: false, shortest: 0) ?? ""),
                language,
                entry,
                interpreter,
                isolation == "host",
                standby == "warm",
                Capabilities(root),
                Limits(root, language, isConfined: sandbox is not null))
            {
                Command = hasCommand ? Command(root, command) : [],
                IsShared = isolation == "shared",
                ServesStandby = standby == "serve",
                Engine = engine,
                OutdatedLevel = OutdatedCode.ReadLevel(root, _problems),
                StoreVersion = Integer(root, "store_version", 1, int.MaxValue, 1, path: ""),
                KeepsPorts = Flag(root, "keep_ports", path: ""),
                FailsHeldChanges = Choice(root, "held_changes", required: false, "succeed", "fail") is { } held
                    ? held == "fail"
                    : !isForCephMgr,
                NamesHeldChanges = root.TryGetProperty("held_changes", out _),
                Requires = root.TryGetProperty("requires", out var requires)
                    ? new RequirementsReader(_problems).Read(requires)
                    : PluginRequirements.None,
                Sandbox = sandbox,
                UnconfinedLimits = isConfinedByDefault ? new Reader(isPacked).Limits(root, language, isConfined: false) : null,
                Pages = root.TryGetProperty("pages", out var pages) ? new PagesReader(_problems).Read(pages) : [],
                CapabilityFields = root.TryGetProperty("capabilities", out var granted) && granted.ValueKind == JsonValueKind.Object
                    ? [.. granted.EnumerateObject().Select(static field => field.Name)]
                    : [],
                RepeatedKeys = [.. RepeatedKeys.Find(root)],
            };
            manifest = CephCompatibility.Apply(root, manifest, _problems);
            _problems.AddRange(isPacked ? [] : manifest.RepeatedKeys.Select(RepeatedKeys.Explain));

            // A conflict with the default sandbox is found when the module starts, because the operator may turn that sandbox off.
            if (hasSandboxField && manifest.FindSandboxConflict() is { } conflict)
            {
                _problems.Add($"sandbox: cannot be enforced, because {conflict}; to run without a sandbox, set \"sandbox\": false");
            }

            if (_problems.Count > 0 && manifest.Requires.MgrpMismatch is { } mismatch)
            {
                _problems.Insert(0, mismatch); // The other problems are probably fields of a newer version.
            }

            return _problems.Count == 0 ? (manifest, []) : (null, [.. _problems.Select(ModuleText.OneLine)]);
        }

        private PluginSandbox? Sandbox(JsonElement field)
        {
            if (field.ValueKind == JsonValueKind.Object)
            {
                return new SandboxReader(_problems).Read(field);
            }

            if (field.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.False))
            {
                _problems.Add("sandbox: must be an object with the module's grants, such as {}, or false for no sandbox");
            }

            return null;
        }

        private (string Isolation, ScriptEngine Engine) Placement(JsonElement root, PluginLanguage language)
        {
            var isolation = Choice(root, "isolation", required: false, "child", "shared", "host") ?? "child";
            var engine = Choice(root, "engine", required: false, "auto", "node", "jint");
            var isJint = language == PluginLanguage.JavaScript && (engine == "jint" || isolation != "child");
            var problem = (isolation, language) switch
            {
                (not "child", PluginLanguage.Executable) => "isolation: a 'command' always runs in its own process; remove this field",
                ("host", PluginLanguage.Python) =>
                    "isolation: 'host' is not supported for Python, which could stall the manager; use 'shared'",
                (_, not PluginLanguage.JavaScript) when engine is not null =>
                    "engine: applies only to language 'javascript'; remove this field",
                _ when isJint && engine == "node" => $"engine: isolation '{isolation}' always uses Jint; remove one of the two fields",
                _ when (isJint || isolation == "shared") && root.TryGetProperty("interpreter", out _) =>
                    "interpreter: cannot be used with Jint or in a shared process; remove this field",
                _ => null,
            };
            _problems.AddRange(problem is null ? [] : [problem]);
            if (isJint)
            {
                return (isolation, ScriptEngine.Jint);
            }

            return (isolation, engine == "node" ? ScriptEngine.Node : ScriptEngine.Auto);
        }

        private ImmutableArray<string> Command(JsonElement root, JsonElement command)
        {
            _problems.AddRange(((string[])["language", "entry", "interpreter"])
                .Where(name => root.TryGetProperty(name, out _))
                .Select(static name => $"{name}: cannot be combined with 'command'; remove one of the two fields"));
            if (command.ValueKind != JsonValueKind.Array || command.GetArrayLength() == 0
                || command.EnumerateArray().Any(static word => word.ValueKind != JsonValueKind.String || word.GetString()!.Contains('\0'))
                || command[0].GetString() is not { Length: > 0 } program)
            {
                _problems.Add("command: must be a list of the program and its arguments, such as [\"./hello\"]");
                return [];
            }

            // Write permissions are checked only within the folder.
            if (program.Split('/').Contains(".."))
            {
                _problems.Add($"command: '{program}' must be inside the plugin's folder, an absolute path, or a name in PATH");
            }

            return [.. command.EnumerateArray().Select(static word => word.GetString()!)];
        }

        private PluginCapabilities Capabilities(JsonElement root)
        {
            if (Section(root, "capabilities") is not { } section)
            {
                return new PluginCapabilities();
            }

            RefuseUnknown(
                section, "capabilities.",
                [
                    "documents", "commands", "store", "remote", "options", "health", "progress", "cluster_log", "rados", "rados_write",
                    "call_routes",
                ]);
            var radosWrite = Flag(section, "rados_write");
            return new PluginCapabilities
            {
                Documents = Names(section, "documents", example: "osd_map"),
                Commands = Names(section, "commands", example: "osd pool set"),
                Store = Names(section, "store", example: "state/"),
                Remote = Names(section, "remote", example: "devicehealth.show_device_metrics"),
                Options = Names(section, "options", example: "balancer"),
                Health = Flag(section, "health"),
                Progress = Flag(section, "progress"),
                ClusterLog = Flag(section, "cluster_log"),
                Rados = Flag(section, "rados") || radosWrite,
                RadosWrite = radosWrite,
                CallRoutes = Flag(section, "call_routes"),
            };
        }

        private PluginLimits Limits(JsonElement root, PluginLanguage language, bool isConfined)
        {
            // Modules of Ceph rely on one command at a time, and so may a simple program.
            var defaults = new PluginLimits { Concurrency = language is PluginLanguage.Python or PluginLanguage.Executable ? 1 : 64 };
            if (isConfined)
            {
                defaults = defaults with { Processes = 64, DataMib = 1024 };
            }

            if (Section(root, "limits") is not { } section)
            {
                return defaults;
            }

            RefuseUnknown(
                section, "limits.",
                [
                    "memory_mib", "processes", "data_mib", "command_deadline_s", "queue_length", "concurrency", "start_timeout_s",
                    "shutdown_timeout_s", "metric_series",
                ]);
            return defaults with
            {
                MemoryMib = Integer(section, "memory_mib", 16, 1 << 20, defaults.MemoryMib),
                Processes = Integer(section, "processes", 1, 4096, defaults.Processes),
                DataMib = Integer(section, "data_mib", 1, 1 << 24, defaults.DataMib),
                CommandDeadline = Seconds(section, "command_deadline_s", 86400, defaults.CommandDeadline),
                QueueLength = Integer(section, "queue_length", 1, 10000, defaults.QueueLength),
                Concurrency = Integer(section, "concurrency", 1, 1024, defaults.Concurrency),
                StartTimeout = Seconds(section, "start_timeout_s", 3600, defaults.StartTimeout),
                ShutdownTimeout = Seconds(section, "shutdown_timeout_s", 3600, defaults.ShutdownTimeout),
                MetricSeries = Integer(section, "metric_series", 1, 100000, defaults.MetricSeries),
            };
        }

        private void RefuseUnknown(JsonElement section, string path, string[] known)
        {
            foreach (var property in section.EnumerateObject().Where(property => !known.Contains(property.Name)))
            {
                var useful = known.Except([OutdatedCode.SchemaField, OutdatedCode.LevelField]);
                _problems.Add($"{path}{property.Name}: unknown field; valid fields are {string.Join(", ", useful)}");
            }
        }

        private JsonElement? Section(JsonElement root, string name)
        {
            if (!root.TryGetProperty(name, out var section))
            {
                return null;
            }

            if (section.ValueKind == JsonValueKind.Object)
            {
                return section;
            }

            _problems.Add($"{name}: must be an object");
            return null;
        }

        private string? Text(JsonElement root, string name, bool required, int shortest = 1, int longest = MaxTextLength)
        {
            if (!root.TryGetProperty(name, out var value))
            {
                if (required)
                {
                    _problems.Add($"{name}: is missing");
                }

                return null;
            }

            if (value.ValueKind == JsonValueKind.String
                && value.GetString() is { } text
                && text.Length >= shortest && text.Length <= longest)
            {
                return text;
            }

            _problems.Add($"{name}: must be a string of {shortest} to {longest} characters");
            return null;
        }

        private string? Choice(JsonElement root, string name, bool required, params string[] choices)
        {
            var text = Text(root, name, required);
            if (text is null || choices.Contains(text))
            {
                return text;
            }

            _problems.Add($"{name}: '{text}' is not one of {string.Join(", ", choices)}");
            return null;
        }

        private ImmutableArray<string> Names(JsonElement section, string name, string example)
        {
            if (!section.TryGetProperty(name, out var value))
            {
                return [];
            }

            if (value.ValueKind == JsonValueKind.Array
                && value.EnumerateArray().All(item => item.ValueKind == JsonValueKind.String && item.GetString()!.Length > 0))
            {
                return [.. value.EnumerateArray().Select(item => item.GetString()!)];
            }

            _problems.Add($"capabilities.{name}: must be a list such as [\"{example}\"] or [\"*\"]");
            return [];
        }

        private bool Flag(JsonElement section, string name, string path = "capabilities.")
        {
            if (!section.TryGetProperty(name, out var value) || value.ValueKind is JsonValueKind.False)
            {
                return false;
            }

            if (value.ValueKind == JsonValueKind.True)
            {
                return true;
            }

            _problems.Add($"{path}{name}: must be true or false");
            return false;
        }

        private int Integer(JsonElement section, string name, int minimum, int maximum, int otherwise, string path = "limits.")
        {
            if (!section.TryGetProperty(name, out var value))
            {
                return otherwise;
            }

            if (ManifestNumber.FindWhole(value, minimum, maximum) is { } number)
            {
                return number;
            }

            _problems.Add($"{path}{name}: must be a whole number from {minimum} to {maximum}{ManifestNumber.Advice(value)}");
            return otherwise;
        }

        private TimeSpan Seconds(JsonElement section, string name, double maximum, TimeSpan otherwise)
        {
            if (!section.TryGetProperty(name, out var value))
            {
                return otherwise;
            }

            if (value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out var seconds) && seconds > 0 && seconds <= maximum)
            {
                return TimeSpan.FromSeconds(seconds);
            }

            _problems.Add($"limits.{name}: must be a number of seconds above 0 and at most {maximum}{ManifestNumber.Advice(value)}");
            return otherwise;
        }
    }
}
