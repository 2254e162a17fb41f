using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>Finds the metrics in a module's services and helper objects, and reports those that cannot be exported.</summary>
internal sealed class MetricDiscovery(Assembly own)
{
    private const int MaxObjects = 1000; // The constructor may have built a large data structure.

    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

    public List<Metric> Metrics { get; } = [];

    public List<string> Warnings { get; } = [];

    public static FieldInfo? FindMetricField(Type type) => FieldsOf(type).Find(static field => IsMetric(field.FieldType));

    public static bool IsMetric(Type type) => type.IsAssignableTo(typeof(Metric));

    /// <summary>Searches the object, and the objects of the module's assembly that it refers to.</summary>
    public void Search(object root)
    {
        List<object> queue = [root];
        for (var i = 0; i < queue.Count && i < MaxObjects; i++)
        {
            if (!_seen.Add(queue[i]))
            {
                continue;
            }

            if (queue[i] is Metric metric)
            {
                Add(metric);
                continue;
            }

            foreach (var field in FieldsOf(queue[i].GetType()))
            {
                if (IsMetric(field.FieldType) && field.GetValue(queue[i]) is var held
                    && (held is null || (field.IsStatic && !_seen.Contains(held))))
                {
                    Warnings.Add($"{Describe(field)} is not exported; make it an instance field with an initializer.");
                }
                else if (field is { IsStatic: false, FieldType: { IsValueType: false, IsPointer: false } }
                    && field.GetValue(queue[i]) is { } value && (value is Metric || HasOwnCode(value.GetType())))
                {
                    queue.Add(value);
                }
            }
        }
    }

    /// <summary>Reports a service that is constructed anew for each use, and creates a metric each time.</summary>
    public void CheckShortLived(Type service)
    {
        var isGiven = service.GetConstructors().SelectMany(static constructor => constructor.GetParameters())
            .Any(static one => IsMetric(one.ParameterType) || FindMetricField(one.ParameterType) is not null);
        if (FindMetricField(service) is { } field && !isGiven && !_seen.Any(service.IsInstanceOfType))
        {
            Warnings.Add($"{Describe(field)} is not exported, because its service is not a singleton; move it to one.");
        }
    }

    /// <summary>The fields of the class and its bases, except those of the framework and the SDK.</summary>
    private static List<FieldInfo> FieldsOf(Type? type)
    {
        List<FieldInfo> fields = [];
        for (; type is not null && MayHaveMetrics(type); type = type.BaseType)
        {
            fields.AddRange(type.GetFields(Declared));
        }

        return fields;
    }

    private static bool MayHaveMetrics(Type type) =>
        type.Assembly != typeof(Metric).Assembly && !FrameworkTypes.IsIn(type, "System") && !FrameworkTypes.IsIn(type, "Microsoft");

    private static string Describe(FieldInfo field) => $"the metric in {field.DeclaringType!.Name}.{field.Name}";

    private bool HasOwnCode(Type type) => type.Assembly == own || FindMetricField(type) is not null;

    private void Add(Metric metric)
    {
        if (Metrics.Exists(other => other.Name == metric.Name))
        {
            Warnings.Add($"there are two metrics '{metric.Name}', and only the first is exported; rename one, or share it.");
        }
        else
        {
            Metrics.Add(metric);
        }
    }
}
