using System.Reflection;

namespace DemoFl.Institution.Tests.Hostile;

/// <summary>Every method that a client is generated for, as a call with an empty request whose first answer is read.</summary>
internal sealed class GeneratedCalls : ServiceBinderBase
{
    private readonly List<(IMethod Method, Type Response, Func<CallInvoker, Task> CallAsync)> _calls = [];

    public static IReadOnlyList<(IMethod Method, Type Response, Func<CallInvoker, Task> CallAsync)> All()
    {
        var calls = new GeneratedCalls();
        foreach (
            var type in new[] { typeof(V1.Coordinator).Assembly, typeof(Grpc.Health.V1.Health).Assembly }.SelectMany(a => a.GetTypes())
        )
        {
            type.GetMethods(BindingFlags.Public | BindingFlags.Static)
                .FirstOrDefault(m =>
                    m.Name == "BindService"
                    && m.GetParameters() is [{ ParameterType: var binder }, _]
                    && binder == typeof(ServiceBinderBase)
                )
                ?.Invoke(null, [calls, null]);
        }

        return calls._calls;
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        UnaryServerMethod<TRequest, TResponse>? handler
    ) => AddOne(method);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        ClientStreamingServerMethod<TRequest, TResponse>? handler
    ) => AddOne(method);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        ServerStreamingServerMethod<TRequest, TResponse>? handler
    ) => AddMany(method);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        DuplexStreamingServerMethod<TRequest, TResponse>? handler
    ) => AddMany(method);

    private void AddOne<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class => _calls.Add((method, typeof(TResponse), async invoker =>
            {
                using var call = invoker.AsyncUnaryCall(method, null, default, Activator.CreateInstance<TRequest>());
                await call.ResponseAsync;
            }));

    private void AddMany<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class => _calls.Add((method, typeof(TResponse), async invoker =>
            {
                using var call = invoker.AsyncServerStreamingCall(method, null, default, Activator.CreateInstance<TRequest>());
                await call.ResponseStream.MoveNext(CancellationToken.None);
            }));
}
