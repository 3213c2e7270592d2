namespace OrderService;

/// <summary>Stands for a service of somebody else. It answers in a few milliseconds, but now and then it takes seconds.</summary>
public sealed class PaymentProvider(IConfiguration settings)
{
    private readonly int slowEvery = settings.GetValue("SLOW_PAYMENT_EVERY", 20);
    private readonly int slowMs = settings.GetValue("SLOW_PAYMENT_MS", 2500);
    private int payments;

    public Task ChargeAsync(CancellationToken cancel) =>
        Task.Delay(Interlocked.Increment(ref this.payments) % this.slowEvery == 0 ? this.slowMs : 3, cancel);
}
