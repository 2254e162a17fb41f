using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Rest.Commands;
using MgrPlatform.Plugins.Rest.Modules;
using MgrPlatform.Plugins.Rest.Routes;
using MgrPlatform.Plugins.Rest.Server;

namespace MgrPlatform.Plugins.Rest.OpenApi;

/// <summary>Describes the routes and the commands as OpenAPI 3.1, from the same declarations that serve them.</summary>
internal static partial class OpenApiDocument
{
    public static JsonObject Of(
        IEnumerable<RestRoute> routes, IEnumerable<CommandDescription> commands, IEnumerable<ModuleApi> modules, string title)
    {
        var paths = new JsonObject();
        foreach (var route in routes.Where(static route => !route.Path.Contains("**", StringComparison.Ordinal)))
        {
            Add(paths, Plain(route.Path), route.Method, Operation(route));
        }

        foreach (var command in commands.Where(static command => command.Prefix.Length > 0))
        {
            var path = $"{CommandRoutes.Root}/{command.Prefix.Replace(' ', '/')}";
            Add(paths, path, "POST", Operation(command, asBody: true));
            if (command.IsReadOnly && !command.Arguments.Any(static argument => argument.IsSecret))
            {
                Add(paths, path, "GET", Operation(command, asBody: false));
            }
        }

        var schemas = ResponseSchemas.Components();
        foreach (var module in modules)
        {
            AddModule(paths, module, new ModuleSchemas(schemas, module.Schemas, prefix: module.Name + " "));
        }

        return Assemble(paths, schemas, title, version: "2");
    }

    public static JsonObject OfModule(ModuleApi module)
    {
        JsonObject paths = [];
        var schemas = new JsonObject { ["Problem"] = ResponseSchemas.Component("Problem") };
        AddModule(paths, module, new ModuleSchemas(schemas, module.Schemas, prefix: ""));
        var version = module.Version is "" ? "0" : module.Version;
        var document = Assemble(paths, paths.Count > 0 ? schemas : [], $"Module {module.Name}", version);
        if (module.Routes.Where(static route => route.Mount is not null).DistinctBy(static route => route.Mount).ToList() is [_, ..] mounts)
        {
            document["info"]!["description"] = string.Join("\n\n", mounts.Select(DescribeMount));
        }

        return document;
    }

    private static string DescribeMount(ModuleFeatures.Route route)
    {
        var root = RouteProxy.RootOf(route.Module);
        var document = route.Json.Text("openapi") is { Length: > 0 } path ? $" Its own document is `{root}{path}`." : "";
        return $"This document does not describe the application at `{root}{route.Mount}`.{document}";
    }

    private static void AddModule(JsonObject paths, ModuleApi module, ModuleSchemas schemas)
    {
        // OpenAPI forbids paths that differ only in the names of their placeholders.
        var described = module.Routes.Where(static route => route.Mount is null);
        foreach (var routes in described.GroupBy(static route => Parameter().Replace(route.Path, "{}")))
        {
            var path = routes.First().Path;
            foreach (var route in routes)
            {
                Add(paths, RouteProxy.RootOf(module.Name) + path, route.Method, new ModuleOperation(route, path, schemas).Describe());
            }
        }
    }

    private static JsonObject Assemble(JsonObject paths, JsonObject schemas, string title, string version)
    {
        AddOperationIds(paths);
        var document = new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = title, ["version"] = version },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
            ["security"] = new JsonArray(
                new JsonObject { ["username"] = new JsonArray(), ["apikey"] = new JsonArray() },
                new JsonObject { ["bearer"] = new JsonArray() },
                new JsonObject { ["basic"] = new JsonArray() }),
            ["paths"] = paths,
            ["components"] = Components(schemas),
        };
        WidenIntegers(document);
        return document;
    }

    /// <summary>Generators read an integer without a format as 32 bits, which cannot hold a size of 2 GiB.</summary>
    private static void WidenIntegers(JsonNode? node)
    {
        if (node is JsonArray items)
        {
            items.ToList().ForEach(WidenIntegers);
        }
        else if (node is JsonObject members)
        {
            members.ToList().ForEach(static member => WidenIntegers(member.Value));
            if (IsInteger(members["type"]))
            {
                members["format"] ??= "int64";
            }
        }

        static bool IsInteger(JsonNode? type) => type is JsonArray types ? types.Any(IsInteger) : $"{type as JsonValue}" == "integer";
    }

    private static JsonObject Components(JsonObject schemas) => new()
    {
        ["securitySchemes"] = new JsonObject
        {
            ["username"] = new JsonObject { ["type"] = "apiKey", ["in"] = "header", ["name"] = "X-Username" },
            ["apikey"] = new JsonObject { ["type"] = "apiKey", ["in"] = "header", ["name"] = "X-Apikey" },
            ["bearer"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer", ["bearerFormat"] = "NAME:KEY" },
            ["basic"] = new JsonObject { ["type"] = "http", ["scheme"] = "basic" },
        },
        ["schemas"] = schemas,
    };

    private static void Add(JsonObject paths, string path, string method, JsonObject operation)
    {
        if (paths[path] is not JsonObject item)
        {
            paths[path] = item = [];
        }

        item[method.ToLowerInvariant()] = operation;
    }

    private static JsonArray PathParameters(string path)
    {
        var parameters = new JsonArray();
        foreach (Match match in Parameter().Matches(path))
        {
            parameters.Add(new JsonObject
            {
                ["name"] = match.Groups["name"].Value,
                ["in"] = "path",
                ["required"] = true,
                ["schema"] = new JsonObject { ["type"] = match.Groups["type"].Value == ":int" ? "integer" : "string" },
            });
        }

        return parameters;
    }

    private static JsonObject Operation(RestRoute route)
    {
        var parameters = PathParameters(route.Path);
        foreach (var (name, description) in route.Query)
        {
            parameters.Add(new JsonObject
            {
                ["name"] = name, ["in"] = "query", ["description"] = description, ["schema"] = new JsonObject { ["type"] = "string" },
            });
        }

        var operation = new JsonObject { ["summary"] = route.Summary, ["parameters"] = parameters };
        AddBody(operation, route.Body?.DeepClone());
        operation["responses"] = Results(route.Status, route.ContentType, ResponseSchemas.Of(route));
        return operation;
    }

    private static JsonObject Operation(CommandDescription command, bool asBody)
    {
        var operation = new JsonObject
        {
            ["summary"] = command.Help.Length > 0 ? command.Help : command.Prefix, ["tags"] = new JsonArray("command")
        };
        if (asBody)
        {
            var properties = new JsonObject(
                command.Arguments.Select(static argument => KeyValuePair.Create(argument.Name, (JsonNode?)argument.Schema())));
            var required = command.Arguments.Where(static argument => argument.IsRequired)
                .Select(static argument => (JsonNode)argument.Name);
            AddBody(operation, new JsonObject
            {
                ["type"] = "object", ["properties"] = properties, ["required"] = new JsonArray([.. required]),
            });
        }
        else
        {
            operation["parameters"] = new JsonArray([.. command.Arguments.Select(static argument => argument.QueryParameter())]);
        }

        operation["responses"] = Results(200, "application/json", ResponseSchemas.Reference("CommandResult"));
        return operation;
    }

    private static void AddBody(JsonObject operation, JsonNode? schema)
    {
        if (schema is not null)
        {
            operation["requestBody"] = new JsonObject
            {
                ["content"] = new JsonObject { ["application/json"] = new JsonObject { ["schema"] = schema } }
            };
        }
    }

    private static JsonObject Results(int status, string contentType, JsonObject schema)
    {
        var isChange = status == 202;
        var results = new JsonObject
        {
            [status.ToString(CultureInfo.InvariantCulture)] =
                Result(isChange ? "Accepted; poll the request until it is complete" : "Success", contentType, schema),
            ["default"] = Result("Error", "application/problem+json", ResponseSchemas.Reference("Problem")),
        };
        if (isChange)
        {
            results["304"] = new JsonObject { ["description"] = "The cluster is already in the requested state" };
        }

        return results;
    }

    private static JsonObject Result(string description, string contentType, JsonObject schema) => new()
    {
        ["description"] = description, ["content"] = new JsonObject { [contentType] = new JsonObject { ["schema"] = schema } },
    };

    /// <summary>Names each operation after its method and path: <c>get_cluster_pool_by_id</c>.</summary>
    private static void AddOperationIds(JsonObject paths)
    {
        var taken = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (path, operations) in paths)
        {
            var words = NotInIdentifier().Replace(Parameter().Replace(path[RouteScope.Root.Length..], "by_${name}"), "_");
            foreach (var (method, operation) in operations!.AsObject())
            {
                // 'pg dump_json' and a module's 'pg dump json' would have the same name.
                var id = method + words;
                for (var number = 2; !taken.Add(id); number++)
                {
                    id = $"{method}{words}_{number}";
                }

                operation!["operationId"] = id;
            }
        }
    }

    private static string Plain(string path) => Parameter().Replace(path, "{${name}}");

    [GeneratedRegex(@"\{(?<name>\w+)(?<type>:int)?\}")]
    private static partial Regex Parameter();

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInIdentifier();
}
